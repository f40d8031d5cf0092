// kvorum down: stops a cluster and cleans up after it.
import { rm } from "node:fs/promises";
import { counted, KvorumError, shellWord } from "@kvorum/base";
import {
  type ClusterRecord,
  type ClustersToStop,
  COMPOSE_CLUSTER,
  ComposeSite,
  type DeletedNode,
  findClustersToStop,
  findComposeLeftover,
  findDeletedNodes,
  findRunningClusters,
  hasComposeCluster,
  mustFindCluster,
  removeCluster,
  removePointers,
  runningDatacenters,
  type SkippedCluster,
  type StoppedCluster,
  stopDeletedNode,
  temporaryStartDirectory,
} from "@kvorum/launchers";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";

interface DownOptions extends OutputOptions {
  readonly cluster?: string;
  readonly all?: boolean;
  readonly dryRun?: boolean;
  readonly keep?: boolean;
}

interface EndedCluster extends StoppedCluster {
  readonly cluster: string;
  readonly dataKept: boolean;
}

export function createDownCommand(context: CliContext): Command {
  return new CliCommand("down")
    .description("stop a cluster; does nothing if none is running")
    .addOption(
      new Option(
        "--all",
        "stop every detached or orphaned cluster started in this directory; foreground clusters keep running",
      ).conflicts("cluster"),
    )
    .option("--dry-run", "only print what would be stopped and removed")
    .option("--keep", "keep the cluster's data and logs")
    .sharedOptions("cluster", "json")
    .examples("kvorum down", "kvorum down --all --dry-run", "kvorum down --all")
    .action((options: DownOptions) => runCommand(context, options, () => down(context, options)));
}

async function down(context: CliContext, options: DownOptions): Promise<CommandReport> {
  const { dryRun = false, keep = false } = options;
  const { ended, spared } = selectClusters(context, options);
  // An invalid Compose file must not keep processes from being stopped.
  const notes = options.all ? await findComposeLeftover(context.directory).catch(() => null) : null;
  const deletedNodes = findDeletedNodes(context.directory).filter(({ isStartedHere }) => isStartedHere);
  const endedNodes = options.all ? deletedNodes : [];
  if (!dryRun) {
    await Promise.all(endedNodes.map((node) => stopDeletedNode(context.directory, node)));
  }
  const clusters: EndedCluster[] = [];
  for (const record of ended) {
    const outcome = dryRun ? { stopped: runningDatacenters(record), killed: [] } : await end(context, record, keep);
    clusters.push({ cluster: record.directory, ...outcome, dataKept: keep || record.keepsData });
  }
  if (notes !== null && !dryRun) {
    await rm(notes, { recursive: true, force: true });
  }
  return {
    document: {
      ok: true,
      ...(dryRun ? { dryRun } : {}),
      clusters,
      ...(options.all ? { spared, composeNotes: notes, deletedNodes: endedNodes.map(deletedNodeDocument) } : {}),
    },
    text: [
      clusters.length + deletedNodes.length === 0 ? formatNone(context, options) : formatEnded(clusters, dryRun),
      ...deletedNodes.map((node) => formatDeletedNode(node, options)),
      notes === null ? "" : `${notes}, records of deleted containers, ${dryRun ? "would be removed" : "removed"}\n`,
      ...spared.map(formatSpared),
      ...(options.all || dryRun ? [] : findRunningClusters(context.directory).map(formatLeft)),
    ].join(""),
  };
}

function selectClusters(context: CliContext, { all, cluster }: DownOptions): ClustersToStop {
  if (all) {
    return findClustersToStop(context.directory, temporaryStartDirectory());
  }
  try {
    return { ended: [mustBeOurs(mustFindCluster(context.directory, cluster))], spared: [] };
  } catch (error) {
    if (KvorumError.from(error).code === "cluster_not_found" && cluster !== COMPOSE_CLUSTER) {
      return { ended: [], spared: [] };
    }
    throw error;
  }
}

async function end(context: CliContext, record: ClusterRecord, keep: boolean): Promise<StoppedCluster> {
  const stopped = await removeCluster(record, { keep });
  await removePointers(context.directory, record.id);
  return stopped;
}

function formatNone({ directory }: CliContext, { cluster }: DownOptions): string {
  return cluster === undefined && hasComposeCluster(directory)
    ? "nothing was stopped: the cluster here belongs to Compose, and kvorum compose down stops it\n"
    : `no cluster is running ${cluster === undefined ? "here" : `in ${cluster}`}\n`;
}

function formatEnded(ended: readonly EndedCluster[], dryRun: boolean): string {
  const [stopped, kept, removed] = dryRun
    ? ["would stop", "would be kept", "would be removed"]
    : ["stopped", "kept", "removed"];
  const lines = ended.map((one) => {
    const force = one.killed.length === 0 ? "" : `, ${one.killed.join(", ")} by force`;
    const datacenters = counted(one.stopped.length, "datacenter");
    return `${stopped} ${datacenters}${force}; ${one.cluster} ${one.dataKept ? kept : removed}\n`;
  });
  return lines.join("");
}

function deletedNodeDocument({ pid, cluster, datacenters }: DeletedNode): object {
  return { pid, cluster, datacenters };
}

function formatDeletedNode({ pid, cluster, datacenters }: DeletedNode, { all, dryRun }: DownOptions): string {
  const node = `process ${pid} (${datacenters.join(", ")} of ${cluster}), whose directory was deleted`;
  return all
    ? `${dryRun ? "would stop" : "stopped"} ${node}\n`
    : `still running: ${node}; to stop it: kvorum down --all\n`;
}

/** The user may have started two clusters. */
function formatLeft({ id, directory }: ClusterRecord): string {
  return `still running here: ${id}; to stop it: kvorum down --cluster ${shellWord(directory)}\n`;
}

function formatSpared({ cluster, launcherPid }: SkippedCluster): string {
  const why = launcherPid === null ? "was started in a parent directory" : `is in use by process ${launcherPid}`;
  return `skipped: ${cluster} ${why}; to stop it anyway: kvorum down --cluster ${shellWord(cluster)}\n`;
}

/** Containers are stopped by Compose, and remote nodes on their hosts. */
function mustBeOurs(record: ClusterRecord): ClusterRecord {
  if (record.site.kind === "processes") {
    return record;
  }
  const how = record.site instanceof ComposeSite ? "kvorum compose down" : "the tool that started it on its hosts";
  throw new KvorumError("invalid_argument", `the cluster ${record.id} must be stopped with ${how}`);
}
