// kvorum backup: writes the full state of one replica to a file.

import { join, sep } from "node:path";
import { type WrittenBackup, writeBackup } from "@kvorum/backup";
import { KvorumError, mustExist } from "@kvorum/base";
import { isServingLeader } from "@kvorum/cluster";
import { createVersionstamp, versionstampToHex } from "@kvorum/keyspace";
import {
  ClusterConnections,
  type ClusterRecord,
  type DatacenterRecord,
  mustFindCluster,
  mustFindDatacenter,
  withAdmin,
} from "@kvorum/launchers";
import type { StateChunk, StatePosition } from "@kvorum/protocol";
import { caughtUpIndexOf, findLeader } from "@kvorum/replica";
import { tuneGarbageCollector } from "@kvorum/runtime";
import { findStats, resolveOutputPath, STDOUT_PATH } from "@kvorum/runtime/files";
import { providePrivateDirectory } from "@kvorum/storage";
import type { Command } from "commander";
import { embeddedOption, findStore, readStoreState, type StoreOptions } from "../data/embedded-store.ts";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { showTransfer } from "../frame/transfer-progress.ts";
import { CliCommand } from "../input/options.ts";

interface BackupOptions extends OutputOptions, StoreOptions {
  readonly datacenter?: string;
}

export function createBackupCommand(context: CliContext): Command {
  return new CliCommand("backup")
    .description("save a consistent snapshot of all databases, queues and expiry times, without blocking writes")
    .argument(
      "<file or dir>",
      "a new file (.gz is compressed), - for standard output, or a directory to create the file in",
    )
    .option(
      "--datacenter <datacenter>",
      "the replica to back up, even if it is stale (default: the leader, which has every acknowledged commit)",
    )
    .sharedOptions("cluster")
    .addOption(embeddedOption())
    .sharedOptions("json")
    .examples("kvorum backup monday.backup", "kvorum backup backups/ --datacenter europe-west3-a")
    .action((target: string, options: BackupOptions) => runBackup(context, target, options));
}

async function runBackup(context: CliContext, target: string, options: BackupOptions): Promise<void> {
  tuneGarbageCollector();
  await runInterruptible(context, options, async ({ signal }) => {
    const path = resolveOutputPath(context.directory, target);
    assertTarget(context, path, options);
    const save = (chunks: AsyncIterable<StateChunk>): Promise<WrittenBackup> =>
      takeBackup(context, { path, chunks, signal });
    const store = await findStore(context, options, { mayCreate: false });
    if (store !== undefined) {
      return report(context, await save(readStoreState(store)));
    }
    const node = await chooseNode(mustFindCluster(context.directory, options.cluster), options.datacenter);
    return report(context, await withAdmin(node, (admin) => save(admin.readState())));
  });
}

/** @throws KvorumError invalid_argument — standard output is a terminal, or is needed for --json */
function assertTarget({ stdout }: CliContext, path: string, { json }: BackupOptions): void {
  if (path === STDOUT_PATH && json === true) {
    throw new KvorumError("invalid_argument", "--json needs a file to back up to");
  }
  if (path === STDOUT_PATH && stdout.isTty) {
    throw new KvorumError("invalid_argument", "a backup is binary: redirect standard output, or name a file");
  }
}

/**
 * @throws KvorumError unreachable — no datacenter answers
 * @throws KvorumError no_leader — none is named, and none is known to have every commit
 */
async function chooseNode(record: ClusterRecord, named: string | undefined): Promise<DatacenterRecord> {
  if (named !== undefined) {
    return mustFindDatacenter(record, named);
  }
  using connections = new ClusterConnections(record);
  const statuses = await connections.awaitLeaderStatuses();
  const newest = mustExist(
    statuses.toSorted((a, b) => b.epoch - a.epoch || caughtUpIndexOf(b) - caughtUpIndexOf(a))[0],
    "a status",
  );
  const leader = findLeader(statuses);
  // Another region may have taken over from a leader that has lost its region lease.
  if (leader === undefined || leader.epoch < newest.epoch || !isServingLeader(leader)) {
    const found =
      leader === undefined ? "no leader answers" : `${leader.datacenter} may have been replaced as the leader`;
    throw new KvorumError("no_leader", `cannot back up every acknowledged write: ${found}`, {
      remedy: `to save the newest state that is reachable, run this command with --datacenter ${newest.datacenter}`,
    });
  }
  return mustFindDatacenter(record, leader.datacenter);
}

interface BackupJob {
  readonly path: string;
  readonly chunks: AsyncIterable<StateChunk>;
  readonly signal: AbortSignal;
}

async function takeBackup(context: CliContext, { path, chunks, signal }: BackupJob): Promise<WrittenBackup> {
  return await writeBackup({
    chunks,
    nameFor: (position) => (path === STDOUT_PATH ? path : mustBeNew(fileIn(path, position))),
    signal,
    onProgress: (rows, rowsTotal) =>
      showTransfer(context, "saved", rows, rowsTotal === 0 ? null : Math.min(1, rows / rowsTotal)),
  }).finally(context.progress.clear);
}

/** A path that ends in a slash is a directory, created if missing. */
function fileIn(path: string, position: StatePosition): string {
  const stats = findStats(path);
  if (stats === undefined && path.endsWith(sep)) {
    providePrivateDirectory(path);
  }
  return stats?.isDirectory() === true || path.endsWith(sep) ? newFileIn(path, position) : path;
}

/** An idle cluster's backups have the same position, and are numbered. */
function newFileIn(directory: string, { cluster, epoch, index }: StatePosition): string {
  const name = `${cluster}-${versionstampToHex(createVersionstamp({ epoch, index, position: 0 })).slice(0, -4)}`;
  for (let number = 1; ; number++) {
    const file = join(directory, `${name}${number === 1 ? "" : `_${number}`}.backup`);
    if (findStats(file) === undefined) {
      return file;
    }
  }
}

/** @throws KvorumError invalid_argument — there is a regular file of that name */
function mustBeNew(file: string): string {
  if (findStats(file)?.isFile() === true) {
    throw new KvorumError("invalid_argument", `${file} already exists: a backup never overwrites a file`);
  }
  return file;
}

function report(context: CliContext, { file, facts }: WrittenBackup): CommandReport | null {
  const { cluster, datacenter, versionstamp, epoch, index, rows, bytes } = facts;
  const summary = `${rows} rows of ${datacenter} at versionstamp ${versionstamp}, ${bytes} bytes`;
  if (file === STDOUT_PATH) {
    context.stderr.write(context.errorPaint.faint(`${summary}\n`));
    return null;
  }
  return {
    document: { ok: true, file, cluster, datacenter, versionstamp, epoch, index, rows, bytes },
    text: `${summary} in ${file}\n`,
  };
}
