// kvorum compose: prints the Compose file of a topology.
import { isAbsolute, relative, sep } from "node:path";
import { composeFileOf, TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { roundTripsOf } from "@kvorum/wan";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type OutputOptions, runCommand } from "../frame/run-command.ts";
import { loadTopologyOption } from "../frame/topology-option.ts";
import { CliCommand, TOPOLOGY_HELP } from "../input/options.ts";

export function createComposeCommand(context: CliContext): Command {
  return new CliCommand("compose")
    .description("print a Docker Compose file for the current directory, with one container per datacenter")
    .option("--topology <file or name>", TOPOLOGY_HELP, TOPOLOGY_DEFAULT)
    .sharedOptions("json")
    .examples("kvorum compose --topology us-east-1,eu-central-1,ap-south-1 > compose.yaml")
    .action((options: OutputOptions & { readonly topology: string }) =>
      runCommand(context, options, async () => {
        const topology = loadTopologyOption(context, options.topology);
        const text = composeFileOf(topology, {
          named: options.topology,
          buildContext: buildContextIn(context.directory),
        });
        return { document: { ok: true, text, roundTrips: roundTripsOf(topology) }, text };
      }),
    );
}

/** Relative, so that the file works in every checkout of the project. */
function buildContextIn(directory: string): string {
  const path = (relative(directory, KVORUM_DIRECTORY) || ".").replaceAll(sep, "/");
  return path.startsWith(".") || isAbsolute(path) ? path : `./${path}`;
}
