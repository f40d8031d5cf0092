// The sending side of snapshot transfer: offers the applied state to learners that need compacted entries, and serves
// its chunks as they are pulled. Chunks are sent in pull order, which receivers rely on to detect loss.
import { type DatacenterId, type InstantMs, KvorumError, type LogIndex } from "@kvorum/base";
import type { LogBase } from "@kvorum/raft";
import {
  PROGRESS_TIMEOUT_MS_MIN,
  SNAPSHOT_IDLE_MS_MAX,
  SNAPSHOT_ITERATION_CHUNKS_MAX,
  SNAPSHOT_PULLS_QUEUED_MAX,
  SNAPSHOT_UNPULLED_MS_MAX,
  SNAPSHOTS_OPEN_MAX,
} from "../limits.ts";
import { isOutOfSpace } from "../ports/disk-capacity.ts";
import type { PeerTransport, ShipLaneMessage } from "../ports/peer-transport.ts";
import type { StateStore } from "../ports/state-store.ts";
import { ServedSnapshot } from "./served-snapshot.ts";

export interface SnapshotSourceOptions {
  readonly transport: Pick<PeerTransport, "send">;
  readonly state: Pick<StateStore, "openSnapshot">;
  /**
   * The approximate size of a chunk's rows, in bytes. SNAPSHOT_CHUNK_BYTES, or less to split small states into several
   * chunks.
   */
  readonly chunkBytes: number;
  readonly now: InstantMs;
}

export interface SnapshotOffer {
  /** The id of the learner's subscription that the offer responds to. */
  readonly subscription: number;
  /** The current applied position: the base of a snapshot opened now. */
  readonly base: LogBase;
  /** An already open snapshot is reused if its base is at least this: the learner can resume from it. */
  readonly baseIndexMin: LogIndex;
  /** The estimated row count of the state. */
  readonly rowsTotal: number;
}

interface OpenSnapshot {
  readonly served: ServedSnapshot;
  readonly openedAtMs: InstantMs;
  /** Each receiver's last pull. An offer does not count, or a learner that only asks would keep the snapshot open forever. */
  readonly pulledAtMs: Map<DatacenterId, InstantMs>;
  /** The datacenters that have been sent a chunk, but not yet the last one. */
  readonly receivers: Set<DatacenterId>;
}

interface Pull {
  readonly learner: DatacenterId;
  readonly snapshotId: number;
  readonly chunk: number;
}

export class SnapshotSource {
  readonly #options: SnapshotSourceOptions;
  /** In opening order. Bounded by SNAPSHOTS_OPEN_MAX. */
  readonly #open = new Map<number, OpenSnapshot>();
  /** Bounded by SNAPSHOT_PULLS_QUEUED_MAX. */
  #pulls: Pull[] = [];
  #nextId: number;

  constructor(options: SnapshotSourceOptions) {
    this.#options = options;
    // Distinct across restarts, so that a receiver never mixes chunks of two snapshots.
    this.#nextId = Math.floor(options.now * 1000) % 2 ** 31;
  }

  /** Whether pulls wait for the next pump. */
  get hasWork(): boolean {
    return this.#pulls.length > 0;
  }

  /**
   * The base indexes of open snapshots: receivers will need the entries after them, so compaction should retain those.
   */
  get baseIndexes(): readonly LogIndex[] {
    return [...this.#open.values()].map(({ served }) => served.manifest.base.index);
  }

  /**
   * Offers the newest open snapshot that the learner can resume from, or a new one. Idempotent. Rejects as overloaded
   * if too many are open or the disk is full.
   */
  offer(learner: DatacenterId, { subscription, base, baseIndexMin, rowsTotal }: SnapshotOffer, now: InstantMs): void {
    // The learner starts over, so its earlier pulls no longer count. While a snapshot is open, the state grows with every write.
    for (const { pulledAtMs, receivers } of this.#open.values()) {
      pulledAtMs.delete(learner);
      receivers.delete(learner);
    }
    this.#closeIdle(now);
    const snapshot =
      [...this.#open.values()].findLast(({ served }) => served.manifest.base.index >= baseIndexMin) ??
      this.#openSnapshot(base, rowsTotal, now);
    if (snapshot === undefined) {
      this.#options.transport.send(learner, { kind: "ship_refused", subscription, reason: "overloaded" });
      return;
    }
    const { manifest } = snapshot.served;
    this.#options.transport.send(learner, { kind: "snapshot_offer", subscription, manifest });
  }

  /** Queues a pull; `pump` responds to it. */
  receive(
    learner: DatacenterId,
    { snapshotId, chunk }: Extract<ShipLaneMessage, { kind: "snapshot_pull" }>,
    now: InstantMs,
  ): void {
    const snapshot = this.#open.get(snapshotId);
    if (snapshot === undefined) {
      this.#options.transport.send(learner, { kind: "snapshot_gone", snapshotId });
      return;
    }
    snapshot.pulledAtMs.set(learner, now);
    const isQueued = this.#pulls.some(
      (pull) => pull.learner === learner && pull.snapshotId === snapshotId && pull.chunk === chunk,
    );
    if (!isQueued && this.#pulls.length < SNAPSHOT_PULLS_QUEUED_MAX) {
      this.#pulls.push({ learner, snapshotId, chunk });
    }
  }

  /**
   * Sends one iteration's chunks, and closes idle snapshots.
   * @returns the receiver of each chunk that it served
   * @throws KvorumError data_corrupt, disk_failed — the state cannot be read; the node stops
   */
  pump(now: InstantMs): readonly DatacenterId[] {
    if (this.#open.size === 0 && this.#pulls.length === 0) {
      return [];
    }
    this.#closeIdle(now);
    const due = this.#pulls.slice(0, SNAPSHOT_ITERATION_CHUNKS_MAX);
    this.#pulls = this.#pulls.slice(SNAPSHOT_ITERATION_CHUNKS_MAX);
    return due.flatMap(({ learner, snapshotId, chunk }) => {
      const snapshot = this.#open.get(snapshotId);
      const message = snapshot?.served.chunk(chunk);
      if (snapshot === undefined || message === undefined) {
        return [];
      }
      snapshot.receivers[message.isLast ? "delete" : "add"](learner);
      this.#options.transport.send(learner, message);
      return learner;
    });
  }

  /**
   * Closes all snapshots, before the state is replaced or the store is closed. Receivers find out on their next pull.
   */
  closeAll(): void {
    this.#close(() => true);
    this.#pulls = [];
  }

  #openSnapshot(base: LogBase, rowsTotal: number, now: InstantMs): OpenSnapshot | undefined {
    if (this.#open.size >= SNAPSHOTS_OPEN_MAX) {
      // The log has left them all behind. One that is not being fetched must not keep this learner waiting.
      this.#close((snapshot) => snapshot.receivers.size === 0 && now - usedAtMs(snapshot) > PROGRESS_TIMEOUT_MS_MIN);
    }
    if (this.#open.size >= SNAPSHOTS_OPEN_MAX) {
      return undefined;
    }
    const snapshotId = this.#nextId++;
    const { state, chunkBytes } = this.#options;
    const manifest = { snapshotId, base, rowsTotal };
    try {
      const served = new ServedSnapshot({ manifest, state: state.openSnapshot(), chunkBytes });
      const snapshot: OpenSnapshot = { served, openedAtMs: now, pulledAtMs: new Map(), receivers: new Set() };
      this.#open.set(snapshotId, snapshot);
      return snapshot;
    } catch (error) {
      if (isOutOfSpace(error) || (error instanceof KvorumError && error.code === "resource_exhausted")) {
        return undefined;
      }
      throw error;
    }
  }

  #closeIdle(now: InstantMs): void {
    this.#close((snapshot) => {
      const idleMsMax = snapshot.pulledAtMs.size > 0 ? SNAPSHOT_IDLE_MS_MAX : SNAPSHOT_UNPULLED_MS_MAX;
      return !snapshot.served.isOpen || now - usedAtMs(snapshot) > idleMsMax;
    });
  }

  #close(isDone: (snapshot: OpenSnapshot) => boolean): void {
    for (const [snapshotId, snapshot] of this.#open) {
      if (isDone(snapshot)) {
        snapshot.served.close();
        this.#open.delete(snapshotId);
      }
    }
  }
}

function usedAtMs({ openedAtMs, pulledAtMs }: OpenSnapshot): number {
  return Math.max(openedAtMs, ...pulledAtMs.values());
}
