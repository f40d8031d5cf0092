// The receiving side of snapshot transfer: pulls one snapshot's chunks from one source, verifies them, and writes their
// rows in order into a staging state. Nothing is visible until the caller finishes the install.
//
// Loss is detected in two ways. A source answers pulls in order, so an arriving chunk proves that earlier unanswered
// pulls were lost. If nothing arrives, one chunk is retried until the link is back, and the transfer resumes, or the
// source is abandoned.
import { addMs, type DatacenterId, type InstantMs } from "@kvorum/base";
import type { LogBase } from "@kvorum/raft";
import {
  SNAPSHOT_BAD_CHUNKS_MAX,
  SNAPSHOT_CHUNK_BYTES,
  SNAPSHOT_RETRY_INTERVAL_MS,
  SNAPSHOT_SOURCE_SILENCE_MS_MAX,
  SNAPSHOT_WINDOW_CHUNKS,
} from "../limits.ts";
import { isOutOfSpace } from "../ports/disk-capacity.ts";
import type { PeerTransport, ShipLaneMessage, SnapshotChunk, SnapshotManifest } from "../ports/peer-transport.ts";
import type { StateInstall } from "../ports/state-store.ts";
import { ProgressTimeout } from "../transfer/progress-timeout.ts";
import { TransferWindow } from "../transfer/transfer-window.ts";
import { CHAIN_START, chainChecksum, checksumOfRows } from "./snapshot-checksum.ts";

export interface SnapshotFetchOptions {
  readonly source: DatacenterId;
  /** The manifest from the source's offer. */
  readonly manifest: SnapshotManifest;
  /** Receives the rows; the caller must finish or abort it. */
  readonly install: Pick<StateInstall, "put">;
  readonly transport: Pick<PeerTransport, "send">;
  readonly now: InstantMs;
}

export type SnapshotFetchState =
  | { readonly kind: "receiving" }
  /** Every row was written: finish the install, and start the log after `base`. */
  | { readonly kind: "received"; readonly base: LogBase }
  /** Abort the install and restart, from another source if there is one. */
  | { readonly kind: "failed"; readonly reason: "snapshot_gone" | "source_silent" | "snapshot_corrupt" | "disk_full" };

export interface SnapshotProgress {
  /** Chunks and rows written so far. */
  readonly chunks: number;
  readonly rows: number;
  /** The estimated total row count. */
  readonly rowsTotal: number;
}

interface Pull {
  /** Incremented on each pull. */
  readonly order: number;
  /** A retry: the response cannot be matched to a specific pull. */
  readonly isRepeated: boolean;
}

export class SnapshotFetch {
  readonly #options: SnapshotFetchOptions;
  #state: SnapshotFetchState = { kind: "receiving" };
  /** The chunk to be written next. */
  #nextChunk = 0;
  #lastChunk = Number.POSITIVE_INFINITY;
  #rows = 0;
  #chainedChecksum = CHAIN_START;
  /** Chunks that arrived out of order. Invariant: in #nextChunk..#nextChunk + SNAPSHOT_WINDOW_CHUNKS - 1. */
  readonly #ahead = new Map<number, SnapshotChunk>();
  /** Pulls in flight, within the same bounds. Invariant: contains #nextChunk while receiving, after the first tick. */
  readonly #pulled = new Map<number, Pull>();
  readonly #window = new TransferWindow();
  readonly #timeout = new ProgressTimeout();
  #isInChunk = false;
  #pulls = 0;
  #pulledEnd = 0;
  #badChunks = 0;
  /** When the source's last message arrived. */
  #heardAtMs: InstantMs;
  /** When the retry timer last started: at that message, or at the last retry. */
  #retryTimerStartedAtMs: InstantMs;

  constructor(options: SnapshotFetchOptions) {
    this.#options = options;
    this.#heardAtMs = options.now;
    this.#retryTimerStartedAtMs = options.now;
  }

  get source(): DatacenterId {
    return this.#options.source;
  }

  get state(): SnapshotFetchState {
    return this.#state;
  }

  get progress(): SnapshotProgress {
    return { chunks: this.#nextChunk, rows: this.#rows, rowsTotal: this.#options.manifest.rowsTotal };
  }

  /** When `tick` is next due; immediately at first. */
  get wakeAtMs(): InstantMs {
    return this.#pulls === 0 ? this.#retryTimerStartedAtMs : this.#pullsAgainAtMs;
  }

  /**
   * Handles a message from the source; messages from other peers or for other snapshots are ignored.
   * @throws KvorumError disk_full, disk_failed — the rows cannot be written; the node stops
   */
  receive(
    from: DatacenterId,
    message: Extract<ShipLaneMessage, { kind: "snapshot_chunk" | "snapshot_gone" }>,
    now: InstantMs,
  ): SnapshotFetchState {
    const { source, manifest } = this.#options;
    if (this.#state.kind !== "receiving" || from !== source || message.snapshotId !== manifest.snapshotId) {
      return this.#state;
    }
    this.hear(now);
    this.#isInChunk = false;
    if (message.kind === "snapshot_gone") {
      this.#state = { kind: "failed", reason: "snapshot_gone" };
    } else if (this.#isWanted(message.chunk)) {
      this.#takeChunk(message, now);
    }
    return this.#state;
  }

  /** Records activity from the source, even a partial chunk: neither it nor the pulls are lost. */
  hear(now: InstantMs): void {
    // A gap between chunks may be a loss, which says nothing about the link's speed.
    if (this.#isInChunk) {
      this.#timeout.observe(now - this.#heardAtMs);
    }
    this.#isInChunk = true;
    this.#heardAtMs = now;
    this.#retryTimerStartedAtMs = now;
  }

  /** Sends the first pulls, retries on timeout, and abandons an unresponsive source. */
  tick(now: InstantMs): SnapshotFetchState {
    if (this.#state.kind !== "receiving") {
      return this.#state;
    }
    if (this.#pulls === 0) {
      this.#pullWindow(now);
    } else if (now - this.#heardAtMs > SNAPSHOT_SOURCE_SILENCE_MS_MAX) {
      this.#state = { kind: "failed", reason: "source_silent" };
    } else if (now >= this.#pullsAgainAtMs) {
      // One chunk is enough to probe the link; the rest of the window is pulled when it arrives.
      this.#pulled.clear();
      this.#pull(this.#nextChunk);
      this.#retryTimerStartedAtMs = now;
    }
    return this.#state;
  }

  /**
   * When to retry the pull. The timer and `tick` both use this value: if each computed its own, floating-point rounding could fire the
   * timer before `tick` finds the retry due.
   */
  get #pullsAgainAtMs(): InstantMs {
    const hasTimedOut = this.#retryTimerStartedAtMs > this.#heardAtMs;
    const timeoutMs = Math.min(this.#timeout.durationMs, SNAPSHOT_SOURCE_SILENCE_MS_MAX / 2);
    return addMs(this.#retryTimerStartedAtMs, hasTimedOut ? SNAPSHOT_RETRY_INTERVAL_MS : timeoutMs);
  }

  /** Whether the chunk is neither already received nor beyond the requested range. */
  #isWanted(chunk: number): boolean {
    return chunk >= this.#nextChunk && chunk < this.#pulledEnd && chunk <= this.#lastChunk && !this.#ahead.has(chunk);
  }

  #takeChunk(message: SnapshotChunk, now: InstantMs): void {
    if (checksumOfRows(message.rows) !== message.checksum) {
      this.#takeBadChunk(message.chunk);
      return;
    }
    this.#ahead.set(message.chunk, message);
    if (message.isLast) {
      this.#lastChunk = message.chunk;
    }
    this.#settlePulls(message.chunk);
    this.#writeInOrder();
    this.#window.acknowledged(this.#nextChunk - 1, now);
    if (this.#state.kind === "receiving") {
      this.#pullWindow(now);
    }
  }

  #takeBadChunk(chunk: number): void {
    this.#badChunks++;
    if (this.#badChunks > SNAPSHOT_BAD_CHUNKS_MAX) {
      this.#state = { kind: "failed", reason: "snapshot_corrupt" };
    } else {
      this.#pull(chunk);
    }
  }

  /** Handles the response for `chunk`: retries earlier pulls, which were lost, and drops pulls past the last chunk. */
  #settlePulls(chunk: number): void {
    const answered = this.#pulled.get(chunk);
    this.#pulled.delete(chunk);
    for (const [other, { order }] of [...this.#pulled]) {
      if (other > this.#lastChunk) {
        this.#pulled.delete(other);
      } else if (answered !== undefined && !answered.isRepeated && order < answered.order) {
        this.#pull(other);
      }
    }
  }

  #writeInOrder(): void {
    for (let message = this.#ahead.get(this.#nextChunk); message !== undefined;) {
      this.#chainedChecksum = chainChecksum(this.#chainedChecksum, message.checksum);
      if (this.#chainedChecksum !== message.chainedChecksum) {
        this.#state = { kind: "failed", reason: "snapshot_corrupt" };
        return;
      }
      if (!this.#put(message)) {
        this.#state = { kind: "failed", reason: "disk_full" };
        return;
      }
      this.#rows += message.rows.length;
      this.#ahead.delete(this.#nextChunk);
      this.#nextChunk++;
      message = this.#ahead.get(this.#nextChunk);
    }
    if (this.#nextChunk > this.#lastChunk) {
      this.#state = { kind: "received", base: this.#options.manifest.base };
    }
  }

  /** @returns whether there was enough free space */
  #put({ rows }: SnapshotChunk): boolean {
    try {
      this.#options.install.put(rows);
      return true;
    } catch (error) {
      if (isOutOfSpace(error)) {
        return false;
      }
      throw error;
    }
  }

  /** Pulls again what a timeout gave up, then as much as the window allows. */
  #pullWindow(now: InstantMs): void {
    const end = Math.min(this.#nextChunk + SNAPSHOT_WINDOW_CHUNKS - 1, this.#lastChunk);
    for (let chunk = this.#nextChunk; chunk <= end && (chunk < this.#pulledEnd || this.#window.isOpen); chunk++) {
      if (chunk === this.#pulledEnd) {
        this.#window.sent(chunk, SNAPSHOT_CHUNK_BYTES, now);
      }
      if (!this.#ahead.has(chunk) && !this.#pulled.has(chunk)) {
        this.#pull(chunk);
      }
    }
  }

  #pull(chunk: number): void {
    const isRepeated = chunk < this.#pulledEnd;
    if (isRepeated) {
      this.#window.retried();
    }
    this.#pulled.set(chunk, { order: this.#pulls++, isRepeated });
    this.#pulledEnd = Math.max(this.#pulledEnd, chunk + 1);
    const { source, manifest, transport } = this.#options;
    transport.send(source, { kind: "snapshot_pull", snapshotId: manifest.snapshotId, chunk });
  }
}
