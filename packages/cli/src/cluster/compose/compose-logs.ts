// kvorum compose logs: asks the engine, since Compose would need the project's files, and omits the datacenters unless they are named.
import { KvorumError } from "@kvorum/base";
import {
  COMPOSE_UP,
  type ComposeDirectory,
  type Container,
  readComposeDirectory,
  requireEngine,
  streamProgram,
} from "@kvorum/launchers";
import { LinkedAbortController } from "@kvorum/runtime";
import type { CliContext } from "../../frame/cli-context.ts";
import type { OutputOptions } from "../../frame/run-command.ts";
import { noContainersText, sortedByName } from "./compose-ps.ts";

export interface ComposeLogsOptions extends OutputOptions {
  readonly follow?: boolean;
}

/** @param services none means all */
export async function composeLogs(
  { directory, stdout, paint }: CliContext,
  services: readonly string[],
  { follow, json, signal }: ComposeLogsOptions & { readonly signal: AbortSignal },
): Promise<null> {
  requireEngine(directory);
  const containers = mustSelect(readComposeDirectory(directory), services);
  const width = Math.max(...containers.map(({ name }) => name.length));
  // A closed pipe exits this process, and the `docker logs --follow` of a quiet container would not notice.
  const ended = new LinkedAbortController(signal);
  const end = (): void => ended.abort();
  process.once("exit", end);
  const print = async ({ name, service }: Container): Promise<void> => {
    const command = ["docker", "logs", ...(follow ? ["--follow"] : []), name];
    const exitCode = await streamProgram(command, { signal: ended.signal }, (line) =>
      stdout.write(
        `${json ? JSON.stringify({ container: name, service, line }) : `${paint.faint(`${name.padEnd(width)} |`)} ${line}`}\n`,
      ),
    );
    if (exitCode !== 0) {
      throw new KvorumError("unreachable", `cannot read the log of ${name}: docker logs ended with ${exitCode}`, {
        remedy: "its last line above has the cause; npx kvorum compose ps lists the containers",
      });
    }
  };
  try {
    for (const batch of follow ? [containers] : containers.map((it) => [it])) {
      await Promise.all(batch.map(print));
    }
  } catch (error) {
    // Ctrl-C is the usual end of --follow.
    if (!signal.aborted) {
      throw error;
    }
  } finally {
    process.off("exit", end);
    end();
  }
  return null;
}

function mustSelect(directory: ComposeDirectory, services: readonly string[]): readonly Container[] {
  const containers = sortedByName(directory.containers);
  if (containers.length === 0) {
    throw new KvorumError("cluster_not_found", `cannot show logs: ${noContainersText(directory)}`, {
      remedy: `to start a cluster here: ${COMPOSE_UP}`,
    });
  }
  const known = new Set(containers.map(({ service }) => service).filter(Boolean));
  const unknown = services.find((it) => !known.has(it));
  if (unknown !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      `cannot show the log of ${unknown}: kvorum has no container of that service in ${directory.path}`,
      {
        remedy: `name one of these, or none for all: ${[...known].join(", ")}`,
      },
    );
  }
  return containers.filter(({ service }) => services.length === 0 || services.includes(service));
}
