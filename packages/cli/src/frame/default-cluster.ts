// Lets commands that only read find a directory's Compose cluster. That cluster may hold an application's data, so other commands must name it,
// and be able to identify it.
import { COMPOSE_CLUSTER, findRunningClusters, hasComposeCluster, requireIdentifiableCluster } from "@kvorum/launchers";
import type { Command } from "commander";
import type { CliContext } from "./cli-context.ts";

const READ_ONLY_COMMANDS: readonly string[] = [
  "status",
  "doctor",
  "links",
  "leader",
  "get",
  "list",
  "watch",
  "queue",
  "export",
  "backup",
  "database list",
  "database size",
  "audit report",
  "branch list",
  "branch show",
  "branch export",
  "branch certificate",
  "token list",
];
const TARGET_OPTIONS: readonly string[] = ["cluster", "embedded"];

/** Sets --cluster, so that the commands which the output suggests have it too. */
export function defaultToComposeCluster({ directory, shared }: CliContext, command: Command): void {
  const mayDefault =
    shared === null &&
    isReadOnly(command) &&
    // Without a target, the doctor checks all of the directory's clusters.
    command.name() !== "doctor" &&
    TARGET_OPTIONS.every((it) => command.getOptionValue(it) === undefined);
  if (mayDefault && findRunningClusters(directory).length === 0 && hasComposeCluster(directory)) {
    command.setOptionValue("cluster", COMPOSE_CLUSTER);
  }
}

/** @throws KvorumError unreachable — the command may write, and cannot tell its Compose cluster from another */
export async function guardComposeCluster({ directory }: CliContext, command: Command): Promise<void> {
  if (command.getOptionValue("cluster") === COMPOSE_CLUSTER && !isReadOnly(command)) {
    await requireIdentifiableCluster(directory);
  }
}

function isReadOnly(command: Command): boolean {
  const name = command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name();
  // `leader --to` transfers leadership.
  return READ_ONLY_COMMANDS.includes(name) && command.getOptionValue("to") === undefined;
}
