// kvorum fault pause | resume | kill | restart | wipe | slow-disk: process and disk faults for a datacenter or a
// region.

import { type DatacenterId, KvorumError } from "@kvorum/base";
import {
  clusterFlagOf,
  describeFault,
  describeInjectedLags,
  type FaultAction,
  HOST_PAUSE_MS_DEFAULT,
} from "@kvorum/cluster";
import {
  type ClusterRecord,
  LiveCluster,
  type LocatedNode,
  locateNodes,
  mustFindCluster,
  mustFindDatacenter,
} from "@kvorum/launchers";
import { PAUSE_MS_MAX } from "@kvorum/protocol";
import { FLUSH_DELAY_MS_MAX } from "@kvorum/storage";
import { regionCodeOf } from "@kvorum/wan";
import { Option } from "commander";
import type { CliContext } from "../../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand, runInterruptible } from "../../frame/run-command.ts";
import { durationMsBetween } from "../../input/duration-argument.ts";
import { CliCommand } from "../../input/options.ts";
import { mustFindDatacentersAt, resolveFaultPlace } from "../../input/region-argument.ts";

interface ProcessFaultOptions extends OutputOptions {
  readonly cluster?: string;
  /** Of a pause, in ms. */
  readonly for?: number;
}

interface ProcessFault {
  readonly kind: "pause" | "resume" | "kill" | "restart" | "wipe";
  readonly description: string;
  /** The fault requires a running process. */
  readonly needsProcess: boolean;
}

const PROCESS_FAULTS: readonly ProcessFault[] = [
  {
    kind: "pause",
    description: "freeze a datacenter's process (SIGSTOP), as a long garbage collection or a stuck host would",
    needsProcess: true,
  },
  {
    kind: "resume",
    description: "resume a paused datacenter (SIGCONT); on a remote host, wait for its timed pause to end",
    needsProcess: true,
  },
  {
    kind: "kill",
    description: "kill a datacenter's process (SIGKILL)",
    needsProcess: true,
  },
  {
    kind: "restart",
    description:
      "restart a datacenter with its data. For a region, restart the datacenters that are down, or all if none is",
    needsProcess: false,
  },
  {
    kind: "wipe",
    description: "kill a datacenter's process, erase its data and restart it: it catches up from the others",
    needsProcess: false,
  },
];

export function createProcessFaultCommands(context: CliContext): readonly CliCommand[] {
  const commands = PROCESS_FAULTS.map((fault) =>
    new CliCommand(fault.kind)
      .description(fault.description)
      .argument(
        "<place>",
        `a datacenter, such as us-east4-a${fault.kind === "resume" ? "" : " or `leader`"}, or a region for all of its datacenters`,
      )
      .examples(`kvorum fault ${fault.kind} us-east4-a`, `kvorum fault ${fault.kind} us-east4`)
      .action(async (name: string, options: ProcessFaultOptions) => {
        await runInterruptible(context, { ...options, printsErrorIfInterrupted: true }, ({ signal }) =>
          inject(context, fault, { name, options, signal }),
        );
      }),
  );
  commands
    .find((command) => command.name() === "pause")
    ?.addOption(
      new Option(
        "--for <duration>",
        `duration of the pause on remote hosts, where it ends automatically (default: ${HOST_PAUSE_MS_DEFAULT} ms)`,
      ).argParser(durationMsBetween(1, PAUSE_MS_MAX)),
    );
  return [...commands, createSlowDiskCommand(context)].map((command) => command.sharedOptions("cluster", "json"));
}

interface Wanted {
  readonly name: string;
  readonly options: ProcessFaultOptions;
  readonly signal: AbortSignal;
}

async function inject(
  context: CliContext,
  { kind, needsProcess }: ProcessFault,
  { name: given, options, signal }: Wanted,
): Promise<CommandReport> {
  const record = mustFindCluster(context.directory, options.cluster);
  const forMs = kind === "pause" ? pauseMsOf(record, options) : undefined;
  // A paused node is no longer the leader.
  const name = kind === "resume" ? regionCodeOf(record.topology, given) : await resolveFaultPlace(record, given);
  const before = await processesAt(record, name);
  const targets = needsProcess ? before.filter(({ process }) => process !== "gone") : before;
  if (targets.length === 0) {
    throw new KvorumError("unreachable", `${name} is not running; start it with: kvorum fault restart ${name}`);
  }
  const action = actionOf(kind, targets);
  await using cluster = new LiveCluster(record);
  await cluster.inflict(action, { signal, forMs });
  const datacenters = await processesAt(record, name);
  const [only] = datacenters;
  // A user who has paused replication may well try this command to end that.
  const lags = kind === "resume" ? describeInjectedLags(await cluster.status()) : [];
  const notes = lags.map((lag) => `still in effect: ${lag} (kvorum fault heal${clusterFlagOf(options.cluster)})\n`);
  return {
    document: { ok: true, fault: kind, ...(datacenters.length === 1 ? only : { region: name }), datacenters, forMs },
    text: `${describeFault(action)}${forMs === undefined ? "" : ` for ${forMs} ms`}\n${notes.join("")}`,
  };
}

/** Undefined: until it is resumed. */
function pauseMsOf({ site }: ClusterRecord, options: ProcessFaultOptions): number | undefined {
  if (site.kind !== "hosts" && options.for !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      "--for applies only to remote hosts: a local pause lasts until kvorum fault resume",
    );
  }
  return site.kind === "hosts" ? (options.for ?? HOST_PAUSE_MS_DEFAULT) : undefined;
}

interface DatacenterProcess {
  readonly datacenter: DatacenterId;
  readonly pid: number | null;
  readonly process: LocatedNode["state"];
}

/** If some nodes are down, a restart starts only those. */
function actionOf(kind: ProcessFault["kind"], targets: readonly DatacenterProcess[]): FaultAction {
  const datacenters = targets.map(({ datacenter }) => datacenter);
  if (kind !== "restart") {
    return { kind, datacenters };
  }
  const down = targets.filter(({ process }) => process === "gone").map(({ datacenter }) => datacenter);
  return down.length > 0 ? { kind, datacenters: down, stopFirst: false } : { kind, datacenters, stopFirst: true };
}

/** The processes of a datacenter or a region. @throws KvorumError invalid_argument — unknown name */
async function processesAt(record: ClusterRecord, name: string): Promise<readonly DatacenterProcess[]> {
  const here = mustFindDatacentersAt(record, name);
  const located = await locateNodes(record);
  return located
    .filter(({ node }) => here.includes(node))
    .map(({ node, pid, state }) => ({ datacenter: node.datacenter, pid, process: state }));
}

function createSlowDiskCommand(context: CliContext): CliCommand {
  return new CliCommand("slow-disk")
    .description("delay every flush of a datacenter's log until the fault is healed")
    .argument("<datacenter>", "such as us-east4-a")
    .addOption(
      new Option("--flush-ms <duration>", "added delay; 0 removes it")
        .argParser(durationMsBetween(0, FLUSH_DELAY_MS_MAX))
        .makeOptionMandatory(),
    )
    .examples("kvorum fault slow-disk us-east4-a --flush-ms 200")
    .action((name: string, options: ProcessFaultOptions & { readonly flushMs: number }) =>
      runCommand(context, options, async () => {
        const record = mustFindCluster(context.directory, options.cluster);
        const { datacenter } = mustFindDatacenter(record, await resolveFaultPlace(record, name));
        const action: FaultAction = { kind: "slow-disk", datacenters: [datacenter], flushMs: options.flushMs };
        await using cluster = new LiveCluster(record);
        await cluster.inflict(action);
        const document = { ok: true, fault: "slow-disk", datacenter, slowDisks: await cluster.slowDisks() };
        return { document, text: `${describeFault(action)}\n` };
      }),
    );
}
