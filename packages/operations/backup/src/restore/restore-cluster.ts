// Restores a backup into a new cluster. Every datacenter's data directory is prepared before any starts.
import { randomInt } from "node:crypto";
import { createLogIndex, type DatacenterId, LOG_INDEX_MAX } from "@kvorum/base";
import { type ClusterRecord, pathsOf } from "@kvorum/launchers";
import { type Restore, restoreStores, type StateRow } from "@kvorum/replica";
import { type LmdbStoresOptions, openLmdbStores, saveArchiveReports } from "@kvorum/storage";
import { datacentersOf, learnersOf, regionOf, votersOf } from "@kvorum/wan";

/**
 * A restore skips up to this share of the log indexes that are left, at first 2^42. Two restores of a million entries each then overlap with
 * a probability below one in a million, and a chain of a thousand restores leaves 10^11 indexes.
 */
const RESTORE_SKIP_SHARE = 1 / 64;

/** A backup, or a point of an archive. */
export interface RestoreSource extends AsyncDisposable {
  readonly header: {
    readonly cluster: string;
    readonly datacenter: DatacenterId;
    readonly versionstamp: string;
    readonly epoch: number;
    readonly index: number;
    readonly rows: number;
    /** The destinations to which the cluster was archived. */
    readonly archives: readonly string[];
  };
  /** Only of an archive. */
  readonly point?: {
    readonly history: string;
    readonly time: string;
    readonly isBranch: boolean;
    readonly isAmbiguous: boolean;
    readonly isDigestVerified: boolean;
    /** Why later bases were not used. */
    readonly skippedBases: readonly string[];
    /** Set if the cluster did not continue from the archive's end. */
    readonly divergence: string | null;
  };
  /** Yields only verified rows, and ends only if none is missing. @throws KvorumError data_corrupt */
  chunks(): AsyncIterable<{ readonly rows: readonly StateRow[] }>;
}

export interface RestoreOptions {
  readonly backup: RestoreSource;
  /** Of a cluster that was never started. */
  readonly record: ClusterRecord;
  readonly signal: AbortSignal;
  readonly onProgress: (datacenter: DatacenterId) => void;
}

/**
 * @throws KvorumError data_corrupt — the backup fails verification; data_mismatch, data_locked, disk_full, disk_failed
 */
export async function restoreCluster({ backup, record, signal, onProgress }: RestoreOptions): Promise<void> {
  const { topology } = record;
  const members = datacentersOf(topology).map((datacenter) => ({ datacenter, region: regionOf(topology, datacenter) }));
  const restore = drawRestore(backup.header.index, {
    voters: votersOf(topology),
    outgoing: [],
    learners: learnersOf(topology),
    members,
  });
  // The nodes monitor them from their start, so that an archiver that is not started again is noticed.
  const reports = backup.header.archives.map((destination) => ({
    destination,
    index: 0,
    restorableAtMs: 0,
    reportedAtMs: 0,
    problem: "",
  }));
  for (const { datacenter } of record.datacenters) {
    onProgress(datacenter);
    const target = { directory: pathsOf(record, datacenter).data, identity: { cluster: record.id, datacenter } };
    await restoreDatacenter(target, { backup, restore, signal });
    if (reports.length > 0) {
      await saveArchiveReports(target.directory, reports);
    }
  }
}

/** Chosen once for all nodes. @param index the last one of the restored state */
export function drawRestore(index: number, configuration: Restore["configuration"]): Restore {
  const range = Math.floor((LOG_INDEX_MAX - index) * RESTORE_SKIP_SHARE);
  return { startIndex: createLogIndex(index + 2 + randomInt(Math.max(1, range))), atMs: Date.now(), configuration };
}

interface NodeRestore {
  readonly backup: RestoreSource;
  readonly restore: Restore;
  readonly signal: AbortSignal;
}

/** Fills one new data directory, of a node or an embedded store. @throws as restoreCluster */
export async function restoreDatacenter(
  target: LmdbStoresOptions,
  { backup, restore, signal }: NodeRestore,
): Promise<void> {
  await using stores = await openLmdbStores(target);
  await restoreStores(stores, { restore, datacenter: target.identity.datacenter, chunks: rowsOf(backup, signal) });
}

async function* rowsOf(backup: RestoreSource, signal: AbortSignal): AsyncGenerator<readonly StateRow[]> {
  for await (const { rows } of backup.chunks()) {
    signal.throwIfAborted();
    yield rows;
  }
}
