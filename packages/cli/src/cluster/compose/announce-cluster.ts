// What the console's container prints, which is all that `docker compose up` shows.
import { writeFile } from "node:fs/promises";
import { type ClusterRecord, CONSOLE_URL_FILE, type DatacenterRecord } from "@kvorum/launchers";
import type { CliContext } from "../../frame/cli-context.ts";
import { describeReadyCluster } from "../ready-block.ts";
import { awaitRegions, COMPOSE_COMMANDS, LOGS_COMMAND } from "./await-regions.ts";

/** Returns once the block is printed and the container is healthy. */
export async function announceCluster(
  { stdout, paint }: CliContext,
  record: ClusterRecord,
  { url, signal }: { readonly url: string; readonly signal: AbortSignal },
): Promise<void> {
  const logsCommand = process.env.KVORUM_LOGS_COMMAND ?? LOGS_COMMAND;
  let reported = "";
  const serving = await awaitRegions(record, signal, (missing) => {
    const names = missing.map(({ datacenter }) => datacenter).join(" ");
    if (names !== reported) {
      reported = names;
      stdout.write(`Still waiting for ${names}. For the cause, see: ${logsCommand} ${names}\n`);
    }
  });
  const commands = {
    ...COMPOSE_COMMANDS,
    lag: process.env.KVORUM_LAG_COMMAND ?? COMPOSE_COMMANDS.lag,
    diagnose: (datacenters: readonly string[]) => `${logsCommand} ${datacenters.join(" ")}`,
  };
  const ready = { record, serving: serving.map(onHost), consoleUrl: url, commands };
  stdout.write((await describeReadyCluster(ready, paint)).text);
  await writeFile(CONSOLE_URL_FILE, url);
}

/** The nodes have validated the variable. */
function onHost(node: DatacenterRecord): DatacenterRecord {
  const entries = process.env.KVORUM_PUBLISHED_PORTS?.split(/[,\s]+/).map((entry) => entry.split(/[=/]/));
  const [, grpcPort, httpPort] = entries?.find(([datacenter]) => datacenter === node.datacenter) ?? [];
  return grpcPort === undefined
    ? node
    : { ...node, host: "127.0.0.1", grpcPort: Number(grpcPort), httpPort: Number(httpPort) };
}
