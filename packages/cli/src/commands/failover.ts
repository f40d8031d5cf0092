// kvorum failover: moves the primary region, planned or forced.

import { KvorumError } from "@kvorum/base";
import { type ClusterNodeStatus, type Failover, LiveCluster, mustFindCluster } from "@kvorum/cluster";
import { findLeader } from "@kvorum/replica";
import type { Command } from "commander";
import { lostMajorityAdvice } from "../advice/lost-regions.ts";
import { findMissingVoters } from "../advice/missing-voters.ts";
import { clusterFlagOf } from "../advice/situation.ts";
import { findUnfinishedFailover } from "../advice/unfinished-failover.ts";
import { certificateDocument } from "../branch/certificate-document.ts";
import { formatFailover } from "../branch/failover-text.ts";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";
import { mustBeRegion } from "../input/region-argument.ts";

interface FailoverOptions extends OutputOptions {
  readonly cluster?: string;
  readonly to: string;
  readonly force?: boolean;
  readonly primaryDown?: boolean;
}

export function createFailoverCommand(context: CliContext): Command {
  return new CliCommand("failover")
    .description("move the primary region; --force may lose unreplicated writes, and reports them")
    .requiredOption("--to <region>", "the new primary region")
    .option("--force", "start a new epoch without the current primary region, which is unavailable")
    .option(
      "--primary-down",
      "with --force: assert that the primary region is down and stays down, and do not wait for its lease to expire",
    )
    .sharedOptions("cluster", "json")
    .examples("kvorum failover --to europe-west3", "kvorum failover --to europe-west3 --force --json")
    .action((options: FailoverOptions) =>
      runInterruptible(context, { ...options, changesCluster: true }, ({ signal }) =>
        failover(context, options, signal),
      ),
    );
}

async function failover(context: CliContext, options: FailoverOptions, signal: AbortSignal): Promise<CommandReport> {
  if (options.primaryDown === true && options.force !== true) {
    throw new KvorumError("invalid_argument", "--primary-down requires --force: a planned failover needs the primary");
  }
  const record = mustFindCluster(context.directory, options.cluster);
  const to = mustBeRegion(
    options.to,
    record.topology.regions.map(({ region }) => region),
  );
  await using cluster = new LiveCluster(record);
  const { primaryRegion, datacenters } = await cluster.status();
  const nodes = datacenters.flatMap(({ node }) => node ?? []);
  if (primaryRegion === to && !needsRepair(nodes, options)) {
    const remedy = lostMajorityAdvice(nodes, clusterFlagOf(options.cluster)) ?? "kvorum status shows the other regions";
    throw new KvorumError("invalid_argument", `${to} is already the primary region`, { remedy });
  }
  const run = { signal, onProgress: context.progress.show };
  try {
    const { force, primaryDown: isPrimaryDown } = options;
    return report(context, await cluster.failOver({ to, force, isPrimaryDown }, run), options);
  } catch (error) {
    const { code, message } = KvorumError.from(error);
    const remedy = code === "epoch_refused" ? lostMajorityAdvice(nodes, clusterFlagOf(options.cluster)) : null;
    throw remedy === null ? error : new KvorumError(code, message, { remedy, cause: error });
  }
}

/** Whether a failover to the primary region itself has something to do. */
function needsRepair(nodes: readonly ClusterNodeStatus[], { force = false }: FailoverOptions): boolean {
  const leader = findLeader(nodes);
  return force
    ? nodes.length > 0 && (leader === undefined || findUnfinishedFailover(nodes) !== null)
    : leader !== undefined && findMissingVoters(leader, nodes).length > 0;
}

function report({ paint }: CliContext, { lost, ...failed }: Failover, { cluster }: FailoverOptions): CommandReport {
  return {
    document: { ...failed, certificate: lost === null ? null : certificateDocument(lost) },
    text: formatFailover({ lost, ...failed }, paint, clusterFlagOf(cluster)),
  };
}
