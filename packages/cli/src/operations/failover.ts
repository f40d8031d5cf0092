// kvorum failover: moves the primary region, planned or forced.

import { KvorumError } from "@kvorum/base";
import { type CheckedFailover, checkAndFailOver, clusterFlagOf } from "@kvorum/cluster";
import { LiveCluster, mustFindCluster } from "@kvorum/launchers";
import { regionCodeOf } from "@kvorum/wan";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";
import { mustBeRegion } from "../input/region-argument.ts";
import { certificateDocument } from "./branch/certificate-document.ts";
import { formatFailover } from "./branch/failover-text.ts";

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
    regionCodeOf(record.topology, options.to),
    record.topology.regions.map(({ region }) => region),
  );
  await using cluster = new LiveCluster(record);
  const command = {
    to,
    force: options.force,
    isPrimaryDown: options.primaryDown,
    clusterFlag: clusterFlagOf(options.cluster),
    isOnHosts: record.site.kind === "hosts",
  };
  return report(
    context,
    await checkAndFailOver(cluster, command, { signal, onProgress: context.progress.show }),
    options,
  );
}

function report(
  { paint }: CliContext,
  { lost, ...failed }: CheckedFailover,
  { cluster }: FailoverOptions,
): CommandReport {
  return {
    document: { ...failed, certificate: lost === null ? null : certificateDocument(lost) },
    text:
      formatFailover({ lost, ...failed }, paint, clusterFlagOf(cluster)) +
      (failed.advice === null ? "" : `${paint.warning(`writes have not resumed: ${failed.advice}`)}\n`),
  };
}
