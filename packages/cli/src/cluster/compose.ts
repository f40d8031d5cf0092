// kvorum compose: prints the Compose file of a topology. Its subcommands start, inspect and remove the containers.

import { TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { COMPOSE_FILE_NAME, composeFileOf, readComposeDirectory, readDirectoryClusters } from "@kvorum/launchers";
import { findNamedTopology, roundTripsOf } from "@kvorum/wan";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand, runInterruptible } from "../frame/run-command.ts";
import { loadTopologyOption } from "../frame/topology-option.ts";
import { lagOption } from "../input/lag-option.ts";
import { CliCommand, TOPOLOGY_HELP } from "../input/options.ts";
import { portOffsetOption } from "../input/port-offset-option.ts";
import { composeDown } from "./compose/compose-down.ts";
import { COMPOSE_IO } from "./compose/compose-io.ts";
import { type ComposeLogsOptions, composeLogs } from "./compose/compose-logs.ts";
import { composePs } from "./compose/compose-ps.ts";
import { type ComposeUpOptions, composeUp, upCommandOf } from "./compose/compose-up.ts";
import { fileReferencesIn, findTopologyFile } from "./compose/file-references.ts";
import { findOtherRegions, uncertainVolumesText } from "./compose/other-regions.ts";

interface PrintOptions extends OutputOptions {
  readonly topology: string;
  readonly portOffset: number;
}

export function createComposeCommand(context: CliContext): Command {
  return new CliCommand("compose")
    .description("print a Docker Compose file for the current directory, with one container per datacenter")
    .option("--topology <file or name>", TOPOLOGY_HELP, TOPOLOGY_DEFAULT)
    .addOption(portOffsetOption().default(0))
    .sharedOptions("json")
    .examples(
      "kvorum compose up --topology us-east-1,eu-central-1,ap-south-1",
      `kvorum compose --topology us-east-1,eu-central-1,ap-south-1 > ${COMPOSE_FILE_NAME}`,
      `kvorum compose --port-offset 10000 > ${COMPOSE_FILE_NAME}`,
    )
    .addCommand(createUpCommand(context))
    .addCommand(createPsCommand(context))
    .addCommand(createLogsCommand(context))
    .addCommand(createDownCommand(context))
    .hook("preSubcommand", passOptionsOn)
    .action((options: PrintOptions) => runCommand(context, options, async () => print(context, options)));
}

function createUpCommand(context: CliContext): Command {
  return new CliCommand("up")
    .description(`write ${COMPOSE_FILE_NAME}, start its containers, and print the cluster's addresses`)
    .option("--topology <file or name>", `${TOPOLOGY_HELP} (default: as in the file, or ${TOPOLOGY_DEFAULT})`)
    .addOption(lagOption())
    .addOption(portOffsetOption())
    .option("--empty", "start new regions without data, although this directory has the data of other regions")
    .option("--verbose", "print the output of Compose, which is otherwise shown only if it fails")
    .option("-d, --detach", "always on; accepted as in docker compose up")
    .option("--build", "always on; accepted as in docker compose up")
    .option("--wait", "always on; accepted as in docker compose up")
    .sharedOptions("json")
    .examples(
      "kvorum compose up --topology Virginia,Ireland,Mumbai",
      "kvorum compose up --lag Mumbai=2s",
      "kvorum compose up",
    )
    .action((options: ComposeUpOptions & OutputOptions) =>
      runInterruptible(context, { ...options, changesCluster: true }, ({ signal }) =>
        composeUp(context, options, { io: COMPOSE_IO, signal }),
      ),
    );
}

function createPsCommand(context: CliContext): Command {
  return new CliCommand("ps")
    .description("list this directory's kvorum containers, running or not")
    .sharedOptions("json")
    .examples("kvorum compose ps")
    .action((options: OutputOptions) => runCommand(context, options, async () => composePs(context)));
}

function createLogsCommand(context: CliContext): Command {
  return new CliCommand("logs")
    .description("print the logs of this directory's kvorum containers; with --json, one document per line")
    .argument("[services...]", "datacenters, or other services that compose ps lists (default: all)")
    .option("-f, --follow", "keep printing until Ctrl-C, or until the containers stop")
    .sharedOptions("json")
    .examples("kvorum compose logs", "kvorum compose logs --follow us-east-1-a")
    .action((services: readonly string[], options: ComposeLogsOptions) =>
      runInterruptible(context, options, ({ signal }) => composeLogs(context, services, { ...options, signal })),
    );
}

function createDownCommand(context: CliContext): Command {
  return new CliCommand("down")
    .description("stop and remove this directory's kvorum containers, and keep their data")
    .option("-v, --volumes", "also delete the data of this directory's clusters")
    .sharedOptions("json")
    .examples("kvorum compose down", "kvorum compose down --volumes")
    .action((options: OutputOptions & { readonly volumes?: boolean }) =>
      runCommand(context, options, () => composeDown(context, options)),
    );
}

/** Commander gives an option to the first command that has it, wherever it stands. */
function passOptionsOn(compose: Command, subcommand: Command): void {
  for (const option of compose.options.filter((it) => compose.getOptionValueSource(it.attributeName()) === "cli")) {
    if (!subcommand.options.some(({ long }) => long === option.long)) {
      subcommand.error(`error: unknown option '${option.long}'`, { code: "commander.unknownOption" });
    }
    subcommand.setOptionValue(option.attributeName(), compose.getOptionValue(option.attributeName()));
  }
}

/** The shell has already replaced the file, so a conflict is a warning. */
function print(context: CliContext, { topology: named, portOffset }: PrintOptions): CommandReport {
  const topology = loadTopologyOption(context, named);
  const topologyFile = findTopologyFile({ directory: context.directory, named });
  const isEmbedded = findNamedTopology(named) === undefined;
  const text = composeFileOf(topology, {
    isEmbedded,
    ...fileReferencesIn(context.directory, topologyFile),
    portOffset,
  });
  const directory = readDirectoryClusters(readComposeDirectory(context.directory));
  const up = upCommandOf({ topology: named, ...(portOffset > 0 && { portOffset }) });
  const other = findOtherRegions(directory, { topology, up, isEmptyAccepted: false });
  const warning = other === null ? uncertainVolumesText(directory) : `${other.message}\n${other.remedy}`;
  if (warning !== null) {
    context.stderr.write(`${context.errorPaint.warning(warning.replaceAll("\n", "\n  "))}\n`);
  }
  return { document: { ok: true, text, roundTrips: roundTripsOf(topology) }, text };
}
