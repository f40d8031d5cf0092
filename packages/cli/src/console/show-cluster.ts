// The page of a running cluster, for as long as a command continues.
import { type ClusterRecord, LiveCluster } from "@kvorum/cluster";
import type { ConsoleOptions } from "@kvorum/console/server";
import type { CliContext } from "../frame/cli-context.ts";
import { pageMessages } from "./console-address.ts";

export interface ShownCluster extends AsyncDisposable {
  readonly url: string;
}

/**
 * @param port null: the usual one, or any where that is taken
 * @throws KvorumError port_busy — the port that was asked for is taken
 */
export async function showCluster(
  context: CliContext,
  record: ClusterRecord,
  port: number | null,
  profile?: ConsoleOptions["profile"],
): Promise<ShownCluster> {
  // What it is made of is a part of the scenario runner: commands without a page start sooner.
  const { startConsole } = await import("@kvorum/console/server");
  await using opened = new AsyncDisposableStack();
  const cluster = opened.use(new LiveCluster(record));
  if (record.site.kind === "hosts") {
    await cluster.status(); // a refused token is an error here, and not a page on which all are down
  }
  const { url } = opened.use(await startConsole({ cluster, port, profile, onMessage: pageMessages(context) }));
  const parts = opened.move();
  return { url, [Symbol.asyncDispose]: () => parts.disposeAsync() };
}
