// Keeps a replica's reads from moving backwards after its state was rolled back or emptied.
//
// A replica shows only entries that are on its own disk. So a state that has applied the whole log has all that was ever shown here,
// and may serve without any peer. That does not hold for a log that was lost too: such a replica must first apply the commit index that
// a leader reports. Later reports never raise that index, since under steady writes a replica is always some entries behind.
//
// Until then a learner records a commit index past the end of its log, so that it still knows this after a restart. For the same reason
// the state is marked as incomplete for as long as it serves no reads.
import { createLogIndex, LOG_INDEX_MAX, type LogIndex } from "@kvorum/base";
import type { LogStore } from "../ports/log-store.ts";
import type { StateStore } from "../ports/state-store.ts";
import type { CommittedLog } from "./committed-log.ts";
import { isMarkedLost } from "./hard-state.ts";

const UNKNOWN = createLogIndex(LOG_INDEX_MAX);
const NONE = createLogIndex(0);

export interface ApplyProgress {
  readonly appliedIndex: LogIndex;
  /** The end of the log. */
  readonly lastIndex: LogIndex;
  /** A leader's commit index from after the loss of the state; null while none is known. */
  readonly leaderCommitIndex: LogIndex | null;
}

export class ReadFloor {
  readonly #lastIndexAtStart: LogIndex;
  readonly #state: StateStore;
  #index = NONE;

  constructor({ hardState, lastIndex }: LogStore, state: StateStore, appliedIndex: LogIndex) {
    const isIntact = appliedIndex > 0 && !state.isIncomplete;
    this.#state = state;
    this.#lastIndexAtStart = lastIndex;
    if (lastIndex === 0 || isMarkedLost(hardState)) {
      this.#moveTo(isIntact ? NONE : UNKNOWN);
    } else {
      const index = Math.max(hardState.commitIndex, isIntact ? 0 : lastIndex);
      this.#moveTo(index > appliedIndex ? createLogIndex(index) : NONE);
    }
  }

  /** The state serves reads once it has applied this index. 0: it does. LOG_INDEX_MAX: only a leader can tell. */
  get index(): LogIndex {
    return this.#index;
  }

  get isReached(): boolean {
    return this.#index === NONE;
  }

  stateEmptied(): void {
    this.#moveTo(UNKNOWN);
  }

  advance({ appliedIndex, lastIndex, leaderCommitIndex }: ApplyProgress): void {
    if (leaderCommitIndex !== null && leaderCommitIndex > 0) {
      // A report may have been delayed, so the entries that the log had at the start are needed in any case.
      const neededIndex = Math.max(leaderCommitIndex, Math.min(this.#lastIndexAtStart, lastIndex));
      this.#moveTo(createLogIndex(Math.min(this.#index, neededIndex)));
    }
    if (appliedIndex >= this.#index) {
      this.#moveTo(NONE);
    }
  }

  /** Why the state serves no reads; null if it does. */
  findObstacle(
    { appliedIndex }: Pick<ApplyProgress, "appliedIndex">,
    { applicableIndex, kind }: Pick<CommittedLog, "applicableIndex"> & { readonly kind: "voter" | "learner" },
  ): string | null {
    if (this.isReached) {
      return null;
    }
    if (this.#index <= applicableIndex) {
      return `this replica is rebuilding its state from its log, and serves reads again at entry ${this.#index}; it has applied ${appliedIndex}`;
    }
    return kind === "voter" && this.#index <= this.#lastIndexAtStart
      ? "this voter has rebuilt its state after a power failure, and serves no reads until a leader confirms its last entries"
      : `this replica started without data, or had to discard it, and serves no reads until it has caught up with the leader; it has applied ${appliedIndex} entries`;
  }

  #moveTo(index: LogIndex): void {
    this.#index = index;
    if (this.#state.isIncomplete === this.isReached) {
      this.#state.setIncomplete(!this.isReached);
    }
  }
}
