// Adversarial mode: eventual reads return the stalest value that the model allows within a bound, so that application
// bugs also show on an idle machine (docs/guides/audit.md).
//
// An eventual read is guaranteed only a log prefix that is monotonic per replica. With the adversary on, each is served
// from the oldest such prefix: exactly the entries committed at least `boundMs` ago. The view starts at the replica's
// position and falls behind from there. Applied but hidden entries are kept with the rows that they replaced. Other
// consistency levels, replication and digests are unaffected, and may show more than concurrent eventual reads: a
// client does not choose the replica for an eventual read, so it could always be a staler one.
//
// An entry with an unknown commit time is shown with the previous entry, which keeps the bound. Until a pending commit
// time arrives, the apply time is used. Entries that exceed the memory limit are shown early.
import { type InstantMs, KvorumError } from "@kvorum/base";
import type { AppliedPosition, StateReader } from "@kvorum/kv";
import { ADVERSARY_BOUND_MS_MAX, HELD_BACK_BYTES_MAX, HELD_BACK_ENTRIES_MAX } from "../limits.ts";
import type { EntryWrites } from "../observer.ts";
import { HeldBackRows } from "./held-back-rows.ts";
import type { UndoRecord } from "./undo-rows.ts";

/** The view that eventual reads see while entries are held back. */
export interface HeldBackView {
  /** The position of the last visible entry. */
  readonly position: AppliedPosition;
  /** The view has every commit that was acknowledged before this instant; NaN without a proof. */
  readonly asOfMs: InstantMs;
  /** The writes of applied but hidden entries, in log order. */
  readonly missed: readonly EntryWrites[];
  /** The state at `position`, from a snapshot of the applied one. */
  over(snapshot: StateReader): StateReader;
}

interface HeldEntry {
  readonly undo: UndoRecord;
  writes: EntryWrites;
  /** An upper bound on its commit time by the local clock, regardless of the leader's clock. */
  readonly appliedAtMs: InstantMs;
  /** The state before this entry has every commit that was acknowledged before this instant; NaN without a proof. */
  readonly previousAsOfMs: InstantMs;
  /** The entry's commit time has not arrived yet. */
  isCommitTimePending: boolean;
  /** The entry's effective commit time. Invariant: never decreases from entry to entry. */
  committedAtMs: number;
}

export class Adversary {
  #boundMs: number | null = null;
  /** Consecutive entries up to the last applied one. */
  #held: HeldEntry[] = [];
  #rows = new HeldBackRows();
  #bytes = 0;

  /** The maximum staleness imposed on eventual reads, in ms; null if the adversary is off. */
  get boundMs(): number | null {
    return this.#boundMs;
  }

  /**
   * Null disables the adversary. Entries still held back become visible in the next `advance`.
   * @throws KvorumError invalid_argument — not above 0, or above ADVERSARY_BOUND_MS_MAX
   */
  configure(boundMs: number | null): void {
    if (boundMs !== null && !(boundMs > 0 && boundMs <= ADVERSARY_BOUND_MS_MAX)) {
      throw new KvorumError(
        "invalid_argument",
        `the adversary holds reads back by more than 0 and at most ${ADVERSARY_BOUND_MS_MAX} ms, found ${boundMs}`,
      );
    }
    this.#boundMs = boundMs;
  }

  /**
   * Holds back an entry applied while the adversary is on, until `advance` makes it visible.
   * @param options isCommitTimePending: its commit time is not known yet, and will be passed to `told`
   */
  applied(
    undo: UndoRecord,
    writes: EntryWrites,
    options: Pick<HeldEntry, "appliedAtMs" | "isCommitTimePending" | "previousAsOfMs">,
  ): void {
    const entry = { undo, writes, ...options, committedAtMs: Number.NEGATIVE_INFINITY };
    entry.committedAtMs = committedAtMs(entry, this.#held.at(-1));
    this.#held.push(entry);
    this.#rows.add(undo.rows);
    this.#bytes += undo.sizeBytes;
  }

  /** An applied entry's commit time has arrived, or never will. A no-op if the entry is already shown. */
  told(writes: EntryWrites): void {
    const position = this.#held.findIndex((entry) => entry.writes.index === writes.index);
    const told = this.#held[position];
    if (told === undefined) {
      return;
    }
    told.writes = writes;
    told.isCommitTimePending = false;
    for (const [i, entry] of this.#held.slice(position).entries()) {
      entry.committedAtMs = committedAtMs(entry, this.#held[position + i - 1]);
    }
  }

  /** Makes the entries that are due visible. @returns their writes, in log order */
  advance(now: InstantMs): readonly EntryWrites[] {
    if (this.#held.length === 0) {
      return [];
    }
    const shown = this.#held.splice(0, this.#countDue(now));
    for (const { undo } of shown) {
      this.#rows.removeOldest(undo.rows);
      this.#bytes -= undo.sizeBytes;
    }
    return shown.map(({ writes }) => writes);
  }

  /** Null if all applied entries are visible. */
  get view(): HeldBackView | null {
    const [first] = this.#held;
    return first === undefined
      ? null
      : {
          position: first.undo.position,
          asOfMs: first.previousAsOfMs,
          missed: this.#held.map(({ writes }) => writes),
          over: (snapshot) => this.#rows.over(snapshot),
        };
  }

  /** When the next entry becomes visible; infinite while none is held back. */
  get wakeAtMs(): number {
    const [first] = this.#held;
    return first === undefined ? Number.POSITIVE_INFINITY : this.#dueAtMs(first);
  }

  /** The applied state was replaced: nothing is held back. */
  stateReplaced(): void {
    this.#held = [];
    this.#rows = new HeldBackRows();
    this.#bytes = 0;
  }

  /** Due immediately while the adversary is off. */
  #dueAtMs({ committedAtMs }: HeldEntry): number {
    return this.#boundMs === null ? Number.NEGATIVE_INFINITY : committedAtMs + this.#boundMs;
  }

  #countDue(now: InstantMs): number {
    let bytesKept = this.#bytes;
    let count = 0;
    for (const entry of this.#held) {
      const isWithinLimits = bytesKept <= HELD_BACK_BYTES_MAX && this.#held.length - count <= HELD_BACK_ENTRIES_MAX;
      if (this.#dueAtMs(entry) > now && isWithinLimits) {
        break;
      }
      bytesKept -= entry.undo.sizeBytes;
      count += 1;
    }
    return count;
  }
}

/** Host clocks differ: a leader clock that runs ahead would otherwise hold an entry back longer by that offset. */
function committedAtMs({ writes, appliedAtMs, isCommitTimePending }: HeldEntry, before: HeldEntry | undefined): number {
  const beforeMs = before?.committedAtMs ?? Number.NEGATIVE_INFINITY;
  const atMs = isCommitTimePending ? appliedAtMs : Math.min(writes.commitAtMs, appliedAtMs);
  return Number.isNaN(atMs) ? beforeMs : Math.max(beforeMs, atMs);
}
