// Runs compaction over the ports: checkpoints the state, then truncates the log, one step at a time.
import { createLogIndex, type InstantMs, type LogIndex } from "@kvorum/base";
import type { ReplicaObserver } from "../observer.ts";
import { type DiskCapacity, isOutOfSpace } from "../ports/disk-capacity.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { StateStore } from "../ports/state-store.ts";
import { type CompactionOptions, nextCompaction } from "./compaction.ts";

/** Retry interval for a checkpoint that failed for lack of space, in ms: each attempt costs one free-space check. */
const CHECKPOINT_RETRY_MS = 1_000;

export interface CompactorOptions extends CompactionOptions {
  readonly log: Pick<LogStore, "base" | "firstIndex" | "lastIndex" | "sizeBytes" | "compact">;
  readonly state: Pick<StateStore, "checkpoint" | "usage">;
  readonly capacity: Pick<DiskCapacity, "spareBytes" | "marginBytes">;
  readonly observer: Pick<ReplicaObserver, "event">;
  /** Called when a step ends, to resume code that waits for `isRunning` to become false. */
  readonly onDone: () => void;
  /** A checkpoint or a truncation failed: the node stops. */
  readonly onFatal: (error: unknown) => void;
  readonly now: InstantMs;
}

/** The positions of this replica and of the receivers of its log. */
export interface CompactorView {
  readonly appliedIndex: LogIndex;
  readonly acknowledged: () => readonly LogIndex[];
  readonly now: InstantMs;
}

export class Compactor {
  readonly #options: CompactorOptions;
  /**
   * Invariant: ≥ the log's base index. After a restart it is a lower bound: all compacted entries were checkpointed.
   */
  #checkpointIndex: LogIndex;
  #checkpointAtMs: InstantMs;
  #isRunning = false;
  #corruptIndex = 0;
  /** Backoff after a checkpoint failed for lack of space. */
  #retryAtMs = Number.NEGATIVE_INFINITY;
  #checkpointFailures = 0;
  #isCheckpointFailing = false;

  constructor(options: CompactorOptions) {
    this.#options = options;
    this.#checkpointIndex = options.log.base.index;
    this.#checkpointAtMs = options.now;
  }

  /** A checkpoint or a truncation is in flight: the log must not be reset, nor the state replaced or closed. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  get checkpointFailures(): number {
    return this.#checkpointFailures;
  }

  get isCheckpointFailing(): boolean {
    return this.#isCheckpointFailing;
  }

  /** Starts the next step if one is due; `onDone` or `onFatal` is called when it ends. */
  tick({ appliedIndex, acknowledged, now }: CompactorView): void {
    if (this.#isRunning || now < this.#retryAtMs) {
      return;
    }
    const { log, state, capacity } = this.#options;
    const { firstIndex, lastIndex, sizeBytes } = log;
    const isCorrupt = this.#corruptIndex >= firstIndex;
    const step = isCorrupt
      ? ({ kind: "checkpoint", through: appliedIndex } as const)
      : nextCompaction(
          {
            firstIndex,
            lastIndex,
            sizeBytes,
            stateBytes: state.usage.inUseBytes,
            disk: capacity,
            appliedIndex,
            acknowledged,
            now,
            checkpointIndex: this.#checkpointIndex,
            checkpointAtMs: this.#checkpointAtMs,
          },
          this.#options,
        );
    this.#isCheckpointFailing &&= step.kind === "checkpoint";
    if (step.kind === "compact") {
      this.#run(log.compact(step.through));
    } else if (step.kind === "checkpoint") {
      this.#checkpointAtMs = now;
      this.#run(
        state.checkpoint().then(
          () => {
            this.#checkpointIndex = appliedIndex;
            this.#isCheckpointFailing = false;
            return log.compact(step.through);
          },
          (error: unknown) => this.#defer(error, now),
        ),
      );
    }
  }

  /** The log has a corrupt entry up to this applied index: it is compacted past it at once. */
  discardCorrupt(index: LogIndex, reason: string): void {
    if (this.#corruptIndex < this.#options.log.firstIndex) {
      this.#options.observer.event("log_corrupt", { reason });
    }
    this.#corruptIndex = index;
  }

  /** A snapshot replaced the state and the log. An installed snapshot is durable, so it counts as a checkpoint. */
  stateReplaced(baseIndex: LogIndex, now: InstantMs): void {
    this.#corruptIndex = 0;
    this.#checkpointIndex = createLogIndex(baseIndex);
    this.#checkpointAtMs = now;
  }

  #defer(error: unknown, now: InstantMs): void {
    if (!isOutOfSpace(error)) {
      throw error;
    }
    this.#retryAtMs = now + CHECKPOINT_RETRY_MS;
    this.#checkpointFailures += 1;
    if (!this.#isCheckpointFailing) {
      this.#isCheckpointFailing = true;
      this.#options.observer.event("checkpoint_failed", { reason: error.message });
    }
  }

  #run(step: Promise<void>): void {
    this.#isRunning = true;
    const { onDone, onFatal } = this.#options;
    step.then(() => {
      this.#isRunning = false;
      onDone();
    }, onFatal);
  }
}
