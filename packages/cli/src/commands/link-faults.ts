// kvorum fault partition | isolate | slow | loss | bandwidth | heal: link faults. A place is a region or a datacenter.
import {
  type ClusterRecord,
  clusterFlagOf,
  describeFault,
  downAdvice,
  type FaultAction,
  healActionsOf,
  LiveCluster,
  locateNodes,
  mustFindCluster,
  requireLinkEnds,
} from "@kvorum/cluster";
import { BANDWIDTH_BYTES_PER_SECOND_MIN, RTT_MS_MAX } from "@kvorum/wan";
import { Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type OutputOptions, runCommand } from "../frame/run-command.ts";
import { durationMsBetween } from "../input/duration-argument.ts";
import { CliCommand, numberBetween } from "../input/options.ts";

interface LinkFaultOptions extends OutputOptions {
  readonly cluster?: string;
}

type LinkAction = Extract<FaultAction, { readonly b: unknown }>;

export function createLinkFaultCommands(context: CliContext): readonly CliCommand[] {
  const inflict = (name: string, options: LinkFaultOptions, action: LinkAction): Promise<void> =>
    runCommand(context, options, async () => {
      const record = mustFindCluster(context.directory, options.cluster);
      requireLinkEnds(record.topology, action);
      await using cluster = new LiveCluster(record);
      for (const step of action.kind === "heal" ? healActionsOf(record.topology, action.a) : [action]) {
        await cluster.inflict(step);
      }
      const { enabled, active } = await cluster.links();
      const document = { ok: true, fault: name, wanEnabled: enabled, active };
      const away = action.kind === "heal" ? await findStoppedNodes(record, options.cluster) : [];
      return { document, text: [describeFault(action), ...away, ""].join("\n") };
    });
  const commands = [
    new CliCommand("partition")
      .description("block traffic between two regions or datacenters, or between one and all others")
      .argument("<place>", "region or datacenter")
      .argument("[other]", "region or datacenter (default: all others)")
      .option("--one-way", "block only traffic from the first place to the other")
      .examples("kvorum fault partition us-east4 asia-southeast1 --one-way")
      .action((a: string, b: string | undefined, options: LinkFaultOptions & { readonly oneWay?: boolean }) =>
        inflict("partition", options, { kind: "partition", a, b: b ?? null, oneWay: options.oneWay ?? false }),
      ),
    new CliCommand("isolate")
      .description("block all traffic to and from a region or datacenter")
      .argument("<place>", "region or datacenter")
      .examples("kvorum fault isolate us-east4-a")
      .action((a: string, options: LinkFaultOptions) =>
        inflict("isolate", options, { kind: "partition", a, b: null, oneWay: false }),
      ),
    betweenTwo("slow", "set the round-trip time between two regions or datacenters")
      .addOption(
        new Option("--rtt <duration>", "round-trip time")
          .argParser(durationMsBetween(0, RTT_MS_MAX))
          .makeOptionMandatory(),
      )
      .examples("kvorum fault slow us-east4 europe-west3 --rtt 400")
      .action((a: string, b: string, options: LinkFaultOptions & { readonly rtt: number }) =>
        inflict("slow", options, { kind: "slow-link", a, b, rttMs: options.rtt }),
      ),
    betweenTwo("loss", "drop packets between two regions or datacenters, which adds latency and limits throughput")
      .addOption(
        new Option("--percent <number>", "percentage of packets to drop")
          .argParser(numberBetween(0, 100))
          .makeOptionMandatory(),
      )
      .examples("kvorum fault loss us-east4 asia-southeast1 --percent 2")
      .action((a: string, b: string, options: LinkFaultOptions & { readonly percent: number }) =>
        inflict("loss", options, { kind: "loss", a, b, percent: options.percent }),
      ),
    betweenTwo("bandwidth", "limit the bandwidth between two regions or datacenters")
      .addOption(
        new Option("--bytes-per-second <number>", "limit in each direction")
          .argParser(numberBetween(BANDWIDTH_BYTES_PER_SECOND_MIN, Number.MAX_SAFE_INTEGER))
          .makeOptionMandatory(),
      )
      .examples("kvorum fault bandwidth us-east4 asia-southeast1 --bytes-per-second 100000")
      .action((a: string, b: string, options: LinkFaultOptions & { readonly bytesPerSecond: number }) =>
        inflict("bandwidth", options, { kind: "bandwidth", a, b, bytesPerSecond: options.bytesPerSecond }),
      ),
    new CliCommand("heal")
      .description("remove injected network and disk faults")
      .argument("[place]", "region or datacenter (default: everything)")
      .examples("kvorum fault heal", "kvorum fault heal asia-southeast1")
      .action((a: string | undefined, options: LinkFaultOptions) =>
        inflict("heal", options, { kind: "heal", a: a ?? null, b: null }),
      ),
  ];
  return commands.map((command) => command.sharedOptions("cluster", "json"));
}

function betweenTwo(name: string, description: string): CliCommand {
  return new CliCommand(name)
    .description(description)
    .argument("<place>", "region or datacenter")
    .argument("<other>", "region or datacenter");
}

/** Nodes that are still down or paused: healing links does not start them. */
async function findStoppedNodes(record: ClusterRecord, named: string | undefined): Promise<readonly string[]> {
  const located = await locateNodes(record);
  const processes = located.map(({ node: { datacenter }, state }) => ({ datacenter, process: state }));
  return downAdvice(processes, clusterFlagOf(named));
}
