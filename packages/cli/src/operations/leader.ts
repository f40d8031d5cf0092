// kvorum leader: shows the leader, or transfers leadership to another voter.
import { KvorumError, parseDatacenterId } from "@kvorum/base";
import { transferLeadershipTo } from "@kvorum/cluster";
import { ClusterConnections, mustFindCluster, mustFindDatacenter } from "@kvorum/launchers";
import { findLeader } from "@kvorum/replica";
import type { Command } from "commander";
import { requireLeader } from "../frame/advise.ts";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";

interface LeaderOptions extends OutputOptions {
  readonly cluster?: string;
  readonly to?: string;
}

export function createLeaderCommand(context: CliContext): Command {
  return new CliCommand("leader")
    .description("show the leader, or transfer leadership to another voter")
    .option("--to <datacenter>", "the voter to transfer leadership to")
    .sharedOptions("cluster", "json")
    .examples("kvorum leader", "kvorum leader --to us-east4-b")
    .action((options: LeaderOptions) =>
      runInterruptible(context, { ...options, changesCluster: true }, ({ signal }) => leader(context, options, signal)),
    );
}

async function leader(context: CliContext, options: LeaderOptions, signal: AbortSignal): Promise<CommandReport> {
  const record = mustFindCluster(context.directory, options.cluster);
  using connections = new ClusterConnections(record);
  const before = findLeader(await connections.awaitLeaderStatuses());
  if (options.to !== undefined) {
    const to = mustFindDatacenter(record, parseDatacenterId(options.to)).datacenter;
    await requireLeader(record, options.cluster);
    await transferLeadershipTo(connections, to, { signal, onProgress: context.progress.show });
  }
  const now = options.to === undefined ? before : findLeader(await connections.awaitLeaderStatuses());
  if (now === undefined) {
    throw new KvorumError("no_leader", "no reachable voter is the leader");
  }
  const { datacenter, region, term, epoch } = now;
  return {
    document: { leader: datacenter, region, term, epoch, before: before?.datacenter ?? null },
    text: `${context.paint.good(datacenter)} leads in ${region} · term ${term} · epoch ${epoch}\n`,
  };
}
