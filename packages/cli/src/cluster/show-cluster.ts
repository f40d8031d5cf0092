// Serves the console of a running cluster for the duration of a command.

import type { ConsoleOptions } from "@kvorum/console/server";
import { type ClusterRecord, ComposeSite, LiveCluster } from "@kvorum/launchers";
import type { CliContext } from "../frame/cli-context.ts";
import { pageMessages } from "../frame/console-address.ts";

export interface ShownCluster extends AsyncDisposable {
  readonly url: string;
}

/**
 * @param port null: the default port, or any free one if that is in use
 * @throws KvorumError port_busy — the requested port is in use
 */
export async function showCluster(
  context: CliContext,
  record: ClusterRecord,
  port: number | null,
  application?: Pick<ConsoleOptions, "profile" | "races">,
): Promise<ShownCluster> {
  // The console depends on the scenario runner; loaded on demand so that other commands start faster.
  const { startConsole } = await import("@kvorum/console/server");
  await using opened = new AsyncDisposableStack();
  const cluster = opened.use(new LiveCluster(record));
  if (record.site.kind === "hosts") {
    await cluster.status(); // report a rejected token as an error, not as a page with all nodes down
  }
  const options = { cluster, port, isInContainer: isInContainer(record), ...application };
  const { url } = opened.use(await startConsole({ ...options, onMessage: pageMessages(context) }));
  const parts = opened.move();
  return { url, [Symbol.asyncDispose]: () => parts.disposeAsync() };
}

/** Whether this command runs as a service of the cluster's Compose project. */
export function isInContainer({ site }: ClusterRecord): boolean {
  return site instanceof ComposeSite && site.project.side === "inside";
}
