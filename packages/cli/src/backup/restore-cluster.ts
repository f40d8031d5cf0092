// Restores a backup into a new cluster. Every datacenter's data directory is prepared before any starts, as if each had
// installed the same snapshot. Versionstamps, databases, queues, expiries and the deduplication table are preserved.
//
// The cluster continues in the next epoch, at a random index far past the backup. The original cluster and other
// restores of the backup may use that epoch too, but not those indexes: their versionstamps, bookmarks and nodes are
// rejected (replica/src/log/lineage.ts).
import { randomInt } from "node:crypto";
import {
  createEpoch,
  createLogIndex,
  createTerm,
  type DatacenterId,
  KvorumError,
  LOG_INDEX_MAX,
  type LogIndex,
} from "@kvorum/base";
import { type ClusterRecord, pathsOf } from "@kvorum/cluster";
import { readAppliedState, readClusterState, type StateWriter, writeAppliedState, writeClusterState } from "@kvorum/kv";
import type { LogBase } from "@kvorum/raft";
import { type LmdbStoresOptions, openLmdbStores } from "@kvorum/storage";
import { votersOf } from "@kvorum/wan";
import { RESTORE_SKIP_SHARE } from "../limits.ts";
import type { Backup } from "./read-backup.ts";

export interface RestoreOptions {
  readonly backup: Backup;
  /** Of a cluster that was never started. */
  readonly record: ClusterRecord;
  readonly signal: AbortSignal;
  readonly onProgress: (datacenter: DatacenterId) => void;
}

/**
 * @throws KvorumError data_corrupt — the backup fails verification; data_mismatch, data_locked, disk_full, disk_failed
 */
export async function restoreCluster({ backup, record, signal, onProgress }: RestoreOptions): Promise<void> {
  const voters = votersOf(record.topology);
  const startIndex = drawStartIndex(backup);
  for (const { datacenter } of record.datacenters) {
    onProgress(datacenter);
    const target = { directory: pathsOf(record, datacenter).data, identity: { cluster: record.id, datacenter } };
    await restoreDatacenter(target, { backup, startIndex, isVoter: voters.includes(datacenter), signal });
  }
}

/** The random start index of the restored history, chosen once for all nodes. */
export function drawStartIndex({ header: { index } }: Backup): LogIndex {
  const range = Math.floor((LOG_INDEX_MAX - index) * RESTORE_SKIP_SHARE);
  return createLogIndex(index + 2 + randomInt(Math.max(1, range)));
}

interface NodeRestore {
  readonly backup: Backup;
  readonly startIndex: LogIndex;
  readonly isVoter: boolean;
  readonly signal: AbortSignal;
}

/** Fills one new data directory, of a node or an embedded store. @throws as restoreCluster */
export async function restoreDatacenter(
  target: LmdbStoresOptions,
  { backup, startIndex, isVoter, signal }: NodeRestore,
): Promise<void> {
  await using stores = await openLmdbStores(target);
  const { log, state } = stores;
  const { epoch, index, term, leaderTimeMs } = backup.header;
  const base: LogBase = { epoch: createEpoch(epoch + 1), index: startIndex, term, leaderTimeMs };
  const install = await state.beginInstall();
  for await (const { rows } of backup.chunks()) {
    signal.throwIfAborted();
    install.put(rows);
  }
  await install.finish();
  state.transact((writer) => beginHistory(writer, { epoch, index }, base));
  await state.checkpoint();
  await log.reset(base, {
    // A voter with a log has a term; a learner has none, and treats its log as committed.
    hardState: { term: isVoter ? term : createTerm(0), vote: null, commitIndex: base.index },
    lineage: { epoch: base.epoch, promised: null, resetting: false },
  });
}

/** Membership comes from the new cluster's topology, not from the backup. */
function beginHistory(writer: StateWriter, saved: Pick<LogBase, "epoch" | "index">, { epoch, index }: LogBase): void {
  const { lineage } = readClusterState(writer);
  const last = lineage.at(-1);
  if (last === undefined || last.epoch !== saved.epoch) {
    throw new KvorumError("data_corrupt", `the backup is of epoch ${saved.epoch}, its rows end in ${last?.epoch}`);
  }
  const skipped = { epoch, startIndex: createLogIndex(saved.index + 1) };
  writeClusterState(writer, { lineage: [...lineage, skipped, { epoch, startIndex: index }], configuration: null });
  writeAppliedState(writer, { ...readAppliedState(writer), position: { epoch, index } });
}
