// The in-memory index of a log: records, terms and entry locations. Pure. Built from the groups on open, and updated by
// appends.
import { createLogIndex, KvorumError, type LogIndex, mustExist, type Term } from "@kvorum/base";
import type { HardState, LogBase } from "@kvorum/raft";
import type { LineageRecord } from "@kvorum/replica";
import { INITIAL_HARD_STATE } from "../hard-state-codec.ts";
import { INITIAL_LINEAGE } from "../lineage-codec.ts";
import { INITIAL_LOG_BASE } from "../log-base.ts";
import { TermRuns } from "../term-runs.ts";
import { EntryOffsets } from "./entry-offsets.ts";
import type { FramePlace, LogChange } from "./log-change.ts";
import type { Segment } from "./segment.ts";

export interface PlacedEntry extends FramePlace {
  readonly index: LogIndex;
  readonly term: Term;
}

export class LogContents {
  /** Oldest first. */
  readonly segments: Segment[] = [];
  hardState: HardState = INITIAL_HARD_STATE;
  lineage: LineageRecord = INITIAL_LINEAGE;
  /** Invariant: has exactly the entries of `places`. */
  readonly terms: TermRuns = new TermRuns(INITIAL_LOG_BASE);
  places: EntryOffsets = new EntryOffsets(INITIAL_LOG_BASE.index);
  /** The base in the latest group. While a log's first files are missing, the entries found begin elsewhere. */
  #recordedBase: LogBase = INITIAL_LOG_BASE;

  get base(): LogBase {
    return this.terms.base;
  }

  get lastSegment(): Segment {
    return mustExist(this.segments.at(-1), "the last file of the log");
  }

  /** The segment that holds an entry, and the last index of its contiguous run there. */
  runOf(index: number): { readonly segment: Segment; readonly lastIndex: number } {
    const position = this.segments.findLastIndex(({ firstIndex }) => firstIndex <= index);
    const segment = mustExist(this.segments[position], `the file of entry ${index}`);
    const later = this.segments.slice(position + 1).map(({ firstIndex }) => firstIndex - 1);
    return { segment, lastIndex: Math.min(this.terms.lastIndex, ...later) };
  }

  /** Applies the next group of the last file. @throws KvorumError data_corrupt — an entry is missing */
  take(change: LogChange, entries: readonly PlacedEntry[]): void {
    this.hardState = change.hardState ?? this.hardState;
    this.lineage = change.lineage ?? this.lineage;
    if (change.base !== undefined) {
      this.#takeBase(change.base.base, change.base.isEmptying);
    }
    const keptThrough = Math.min(change.truncateAfter ?? this.terms.lastIndex, this.terms.lastIndex);
    const replacedFrom = entries[0]?.index ?? keptThrough + 1;
    if (replacedFrom > this.terms.lastIndex + 1 || replacedFrom <= this.base.index) {
      this.#beginAtGap(replacedFrom);
    }
    this.truncateFrom(replacedFrom);
    for (const entry of entries) {
      this.terms.extend(entry.index, entry.term);
      this.places.add(entry);
    }
    const last = this.lastSegment;
    last.firstIndex = Math.min(last.firstIndex, replacedFrom);
  }

  /** Removes the entries from `index` on. */
  truncateFrom(index: number): void {
    this.terms.truncateFrom(createLogIndex(index));
    this.places.truncateFrom(index);
  }

  /** Removes from the list and returns the segments whose entries all precede the log's start. */
  dropSegments(): readonly Segment[] {
    const kept = this.segments.findLastIndex(({ firstIndex }) => firstIndex <= this.base.index + 1);
    return this.segments.splice(0, Math.max(0, kept));
  }

  /** @throws KvorumError data_corrupt — the log's first entries are missing */
  checkBeginning(): void {
    if (this.base !== this.#recordedBase) {
      throw new KvorumError("data_corrupt", `the entries before ${this.places.firstIndex} are missing`);
    }
  }

  #takeBase(base: LogBase, isEmptying: boolean): void {
    this.#recordedBase = base;
    if (isEmptying || base.index > this.terms.lastIndex) {
      this.#beginAfter(base);
    } else if (base.index >= this.base.index) {
      this.terms.compact(base);
      this.places.dropThrough(base.index);
    }
  }

  /**
   * On open, the files of the first entries may be missing. A later group then records a base after those entries.
   * @throws KvorumError data_corrupt — other entries are missing
   */
  #beginAtGap(index: number): void {
    if (this.terms.lastIndex > this.base.index && this.base === this.#recordedBase) {
      throw new KvorumError("data_corrupt", `the log continues with entry ${index} after ${this.terms.lastIndex}`);
    }
    const isRecorded = this.#recordedBase.index === index - 1;
    this.#beginAfter(isRecorded ? this.#recordedBase : { ...INITIAL_LOG_BASE, index: createLogIndex(index - 1) });
  }

  #beginAfter(base: LogBase): void {
    this.terms.reset(base);
    this.places = new EntryOffsets(base.index);
    this.lastSegment.firstIndex = base.index + 1;
  }
}
