// Streams a replica's state for backup, in checksummed chunks from one snapshot, while the replica keeps running.

import { type DatacenterId, KvorumError } from "@kvorum/base";
import { createStateMachine } from "@kvorum/kv";
import type { StateChunk, StatePosition } from "@kvorum/protocol";
import {
  CHAIN_START,
  chainChecksum,
  checksumOfRows,
  type Replica,
  SNAPSHOT_CHUNK_BYTES,
  SNAPSHOT_IDLE_MS_MAX,
  type StateSnapshot,
  type StateStore,
} from "@kvorum/replica";
import { nextIteration, realTime } from "@kvorum/runtime";
import { BACKUPS_MAX } from "./limits.ts";

/** The snapshots of each state's backups. */
const RUNNING = new WeakMap<object, Set<StateSnapshot>>();

export interface StateReadingOptions {
  readonly cluster: string;
  readonly datacenter: DatacenterId;
  readonly state: Pick<StateStore, "openSnapshot" | "rowsEstimated">;
  readonly replica: Pick<Replica, "status" | "applyHeldEntries">;
  /** The destinations to which the cluster is archived. */
  readonly archives?: readonly string[];
  /** How long the reader may take for one chunk. */
  readonly idleMsMax?: number;
}

/**
 * Yields the state as of the first chunk. The snapshot is closed after the last chunk, or when reading is abandoned.
 * @throws KvorumError resource_exhausted — no state exists yet: the replica has applied nothing, or awaits a snapshot
 * @throws KvorumError replica_diverged — the state has diverged
 */
export async function* readState({
  cluster,
  datacenter,
  state,
  replica,
  archives = [],
  idleMsMax = SNAPSHOT_IDLE_MS_MAX,
}: StateReadingOptions): AsyncGenerator<StateChunk> {
  while (replica.applyHeldEntries()) {
    await nextIteration();
  }
  assertStateReadable(datacenter, replica.status);
  const running = RUNNING.getOrInsertComputed(state, () => new Set());
  if ([...running].filter(({ isOpen }) => isOpen).length >= BACKUPS_MAX) {
    throw new KvorumError("resource_exhausted", `read the state of ${datacenter}: ${BACKUPS_MAX} backups are running`, {
      remedy: "retry when one has finished, or name another datacenter",
    });
  }
  const snapshot = state.openSnapshot();
  running.add(snapshot);
  try {
    const position = { cluster, datacenter, ...positionOf(snapshot), rows: state.rowsEstimated, archives };
    for (const chunk of chunksOf(snapshot, position)) {
      // While the snapshot is open, the file grows with every write.
      let isOverdue = false;
      const deadline = realTime
        .setTimeout(() => {
          isOverdue = true;
          snapshot.close();
        }, idleMsMax)
        .unref();
      try {
        yield chunk;
      } finally {
        realTime.clearTimeout(deadline);
      }
      if (isOverdue && !chunk.isLast) {
        throw new KvorumError(
          "deadline_exceeded",
          `read the state of ${datacenter}: no chunk was taken for ${idleMsMax} ms`,
          {
            remedy: "run the backup again, to a destination that keeps reading",
          },
        );
      }
      // Yield between chunks so that heartbeats and commits run, however fast the reader is.
      await nextIteration();
      if (!snapshot.isOpen && !chunk.isLast) {
        const found = "the backup took so long that the writes meanwhile would have filled the disk";
        throw new KvorumError("resource_exhausted", `read the state of ${datacenter}: ${found}`, {
          remedy: "back up to a faster destination, or from a datacenter with more free space",
        });
      }
    }
  } finally {
    running.delete(snapshot);
    snapshot.close();
  }
}

/** @throws KvorumError replica_diverged, resource_exhausted — the state has diverged, or is still empty */
export function assertStateReadable(datacenter: DatacenterId, { appliedIndex, diverged }: Replica["status"]): void {
  // The state of a provisional cluster that has stopped (index 0) is intact, and holds the only copy of its writes.
  if (diverged !== null && diverged.index > 0) {
    throw new KvorumError(
      "replica_diverged",
      `the state of ${datacenter} differs from the others' at ${diverged.index}`,
    );
  }
  if (appliedIndex === 0) {
    throw new KvorumError("resource_exhausted", `${datacenter} has no state yet: it is catching up with the others`);
  }
}

function positionOf(snapshot: StateSnapshot): Pick<StatePosition, "epoch" | "index" | "term" | "leaderTimeMs"> {
  const { applied, lastEntry } = snapshot.read(createStateMachine);
  const { term, leaderTimeMs } = lastEntry;
  return { ...applied, term, leaderTimeMs };
}

function* chunksOf(snapshot: StateSnapshot, position: StatePosition): Generator<StateChunk> {
  let chainedChecksum = CHAIN_START;
  let rows = snapshot.rows(null, SNAPSHOT_CHUNK_BYTES);
  for (let isFirst = true, isLast = false; !isLast; isFirst = false) {
    const next = snapshot.rows(rows.at(-1) ?? null, SNAPSHOT_CHUNK_BYTES);
    isLast = next.length === 0;
    const checksum = checksumOfRows(rows);
    chainedChecksum = chainChecksum(chainedChecksum, checksum);
    yield { position: isFirst ? position : null, rows, checksum, chainedChecksum, isLast };
    rows = next;
  }
}
