// Implements `kvorum shell`: a client of a cluster or an embedded store, and its read loop.

import { KvorumError } from "@kvorum/base";
import { mustFindCluster } from "@kvorum/launchers";
import type { CliContext } from "../../frame/cli-context.ts";
import type { ClientOptions } from "../../frame/client.ts";
import { type OutputOptions, runCommand } from "../../frame/run-command.ts";
import { resolveStorePath } from "../embedded-store.ts";
import { runInteractive, runPiped } from "./run-shell.ts";
import { Shell, type ShellOptions as ShellParts } from "./shell.ts";
import { ShellClient } from "./shell-client.ts";
import { INITIAL_DEFAULTS } from "./shell-defaults.ts";

export type ShellOptions = ClientOptions & OutputOptions & { readonly embedded?: string };

/** Exit code 1 when a command of a pipe failed. */
export async function runShellCommand(
  context: CliContext,
  options: ShellOptions,
  createCommands: ShellParts["createCommands"],
): Promise<void> {
  let isOk = true;
  await runCommand(context, options, async () => {
    using client = openShellClient(context, options);
    const { region, database = "", json = false } = options;
    await client.submitterIn(region);
    const shell = new Shell({ context, client, createCommands, json }, { ...INITIAL_DEFAULTS, region, database });
    if (process.stdin.isTTY && context.stdout.isTty) {
      await runInteractive(shell);
    } else {
      isOk = await runPiped(shell);
    }
    return null;
  });
  if (!isOk) {
    context.setExitCode(1);
  }
}

/** @throws KvorumError invalid_argument — a cluster and a store at once; cluster_not_found */
function openShellClient(context: CliContext, { embedded, cluster, timeout }: ShellOptions): ShellClient {
  if (embedded === undefined) {
    return ShellClient.ofCluster(mustFindCluster(context.directory, cluster), timeout);
  }
  if (cluster !== undefined) {
    throw new KvorumError("invalid_argument", "--embedded and --cluster cannot be used together");
  }
  return ShellClient.embedded(
    embedded === ":memory:" ? embedded : resolveStorePath(context.directory, embedded),
    timeout,
  );
}
