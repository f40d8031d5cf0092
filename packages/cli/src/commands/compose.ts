// kvorum compose: prints the Compose file of a topology.
import { existsSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, relative, sep } from "node:path";
import { COMPOSE_FILE_NAME, composeFileOf, PORT_OFFSET_MAX, TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { roundTripsOf } from "@kvorum/wan";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type OutputOptions, runCommand } from "../frame/run-command.ts";
import { loadTopologyOption } from "../frame/topology-option.ts";
import { CliCommand, integerBetween, TOPOLOGY_HELP } from "../input/options.ts";

export function createComposeCommand(context: CliContext): Command {
  return new CliCommand("compose")
    .description("print a Docker Compose file for the current directory, with one container per datacenter")
    .option("--topology <file or name>", TOPOLOGY_HELP, TOPOLOGY_DEFAULT)
    .option(
      "--port-offset <number>",
      "add this to every published port, to run beside another project",
      integerBetween(0, PORT_OFFSET_MAX),
      0,
    )
    .sharedOptions("json")
    .examples(
      `kvorum compose --topology us-east-1,eu-central-1,ap-south-1 > ${COMPOSE_FILE_NAME}`,
      `kvorum compose --port-offset 10000 > ${COMPOSE_FILE_NAME}`,
    )
    .action((options: OutputOptions & { readonly topology: string; readonly portOffset: number }) =>
      runCommand(context, options, async () => {
        const topology = loadTopologyOption(context, options.topology);
        const text = composeFileOf(topology, {
          named: options.topology,
          buildContext: buildContextIn(context.directory),
          portOffset: options.portOffset,
        });
        return { document: { ok: true, text, roundTrips: roundTripsOf(topology) }, text };
      }),
    );
}

/** Relative, so that the file works in every checkout of the project. */
function buildContextIn(directory: string): string {
  const path = (relative(directory, findInstalledPath(directory) ?? KVORUM_DIRECTORY) || ".").replaceAll(sep, "/");
  return path.startsWith(".") || isAbsolute(path) ? path : `./${path}`;
}

/** pnpm and Deno link node_modules/kvorum to a directory whose name changes with the version. */
function findInstalledPath(directory: string): string | undefined {
  const path = join(directory, "node_modules", "kvorum");
  if (directory !== KVORUM_DIRECTORY && existsSync(path) && realpathSync(path) === KVORUM_DIRECTORY) {
    return path;
  }
  return dirname(directory) === directory ? undefined : findInstalledPath(dirname(directory));
}
