// Every entry that was committed during a run, with its commit time, including those that a forced failover abandoned. Where the
// journals have gaps, a commit time is bounded by its neighbors and by what the entry's client saw.
import { countBefore, type Region } from "@kvorum/base";
import type { ClusterNodeStatus } from "@kvorum/cluster";
import { type Acknowledgement, epochOf, indexOf } from "../recording/acknowledged-writes.ts";
import type { JournalReader, LoggedEntry } from "../recording/journal-reader.ts";
import type { Position } from "../recording/replica-record.ts";

export interface Commit extends Position {
  /** Bounds of its commit time; equal if it is known. Neither decreases within an epoch. */
  earliestMs: number;
  latestMs: number;
  readonly isAbandoned: boolean;
  readonly logged: LoggedEntry | undefined;
  leaderRegion: Region;
  /** Running totals up to and including it. */
  totalBytes: number;
  totalUnsized: number;
}

/** Which end of an uncertain commit time to use. The earliest makes a replica look worse. */
export type CommitBound = "earliestMs" | "latestMs";

/** A range of positions in the history's commits, `to` excluded. Never empty. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Backlog {
  readonly entries: number;
  /** Null if the size of an entry is unknown. */
  readonly bytes: number | null;
  /** Of the oldest entry. */
  readonly ageMs: number;
}

export interface HistorySources {
  readonly journals: Pick<JournalReader, "entries" | "base">;
  readonly acknowledgements: readonly Acknowledgement[];
  /** How far the times of the acknowledgements can be from those of the journals. Default: 0. */
  readonly clockErrorMs?: number;
  readonly primaryRegion: Region;
  /** The most advanced node at the end. */
  readonly end: Pick<ClusterNodeStatus, "lineage" | "appliedIndex">;
  /** When the journals were opened, and when they were read last. */
  readonly fromMs: number;
  readonly toMs: number;
}

interface EpochSpan extends Span {
  readonly epoch: number;
  /** Where its abandoned commits begin. */
  readonly keptTo: number;
}

export class CommitHistory {
  /** By epoch, then by index. */
  readonly commits: Commit[] = [];
  readonly base: Position;
  readonly #primaryRegion: Region;
  readonly #epochs: EpochSpan[] = [];

  constructor(sources: HistorySources) {
    const { journals, end } = sources;
    this.base = journals.base;
    this.#primaryRegion = sources.primaryRegion;
    const epochs = new Set([...journals.entries.keys(), ...end.lineage.map(({ epoch }) => epoch)]);
    for (const epoch of [...epochs].filter((it) => it >= this.base.epoch).sort((a, b) => a - b)) {
      this.#addEpoch(epoch, sources);
    }
  }

  /** The first commit of each epoch. */
  get epochStartsMs(): readonly number[] {
    return this.#epochs.flatMap(({ from }) => this.commits[from]?.earliestMs ?? []);
  }

  /** Whether a replica at this position has the commit. */
  covers({ epoch, index }: Position, commit: Commit): boolean {
    return index >= commit.index && (epoch === commit.epoch || (epoch > commit.epoch && !commit.isAbandoned));
  }

  /** The commits before `atMs` that a replica at `position` lacks. Abandoned commits count until the next epoch begins. */
  missedBy(position: Position, atMs: number, bound: CommitBound): readonly Span[] {
    return this.#epochs.flatMap((span, i) => {
      const isOver =
        (this.commits[this.#epochs[i + 1]?.from ?? -1]?.[bound] ?? atMs) < atMs || position.epoch > span.epoch;
      const to = countBefore(this.commits, (commit) => commit[bound] < atMs, span.from, isOver ? span.keptTo : span.to);
      const from = countBefore(this.commits, (commit) => this.covers(position, commit), span.from, to);
      return from < to ? { from, to } : [];
    });
  }

  backlogOf(position: Position, atMs: number): Backlog {
    const spans = this.missedBy(position, atMs, "earliestMs");
    const sum = (total: "totalBytes" | "totalUnsized"): number =>
      spans.reduce(
        (all, { from, to }) => all + (this.commits[to - 1]?.[total] ?? 0) - (this.commits[from - 1]?.[total] ?? 0),
        0,
      );
    return {
      entries: spans.reduce((all, { from, to }) => all + to - from, 0),
      bytes: sum("totalUnsized") === 0 ? sum("totalBytes") : null,
      ageMs: atMs - (this.commits[spans[0]?.from ?? -1]?.earliestMs ?? atMs),
    };
  }

  /** The region whose leader made the latest commit. */
  primaryRegionAt(atMs: number): Region {
    const newest = this.missedBy({ epoch: -1, index: 0 }, atMs, "latestMs").at(-1);
    return this.commits[(newest?.to ?? 0) - 1]?.leaderRegion ?? this.#primaryRegion;
  }

  #addEpoch(epoch: number, sources: HistorySources): void {
    const { lineage, appliedIndex } = sources.end;
    const logged = sources.journals.entries.get(epoch) ?? new Map<number, LoggedEntry>();
    const own = lineage.find((it) => it.epoch === epoch);
    const next = lineage.find((it) => it.epoch > epoch);
    const startIndex = own?.startIndex ?? [...logged.keys()].reduce((a, b) => Math.min(a, b));
    const keptIndex = own === undefined ? 0 : (next?.startIndex ?? Number.POSITIVE_INFINITY) - 1;
    const lastIndex = [...logged.keys()].reduce(
      (a, b) => Math.max(a, b),
      next === undefined ? appliedIndex : keptIndex,
    );
    const from = this.commits.length;
    for (let index = epoch === this.base.epoch ? this.base.index + 1 : startIndex; index <= lastIndex; index++) {
      const before = this.commits.at(-1);
      const entry = logged.get(index);
      this.commits.push({
        epoch,
        index,
        earliestMs: sources.fromMs,
        latestMs: entry?.commitAtMs ?? Number.POSITIVE_INFINITY,
        isAbandoned: index > keptIndex,
        logged: entry,
        leaderRegion: entry?.leaderRegion ?? before?.leaderRegion ?? this.#primaryRegion,
        totalBytes: (before?.totalBytes ?? 0) + (entry?.sizeBytes ?? 0),
        totalUnsized: (before?.totalUnsized ?? 0) + (entry === undefined ? 1 : 0),
      });
    }
    const to = this.commits.length;
    if (from < to) {
      boundTimes(this.commits.slice(from), sources);
      this.#epochs.push({ epoch, from, to, keptTo: countBefore(this.commits, (it) => !it.isAbandoned, from, to) });
    }
  }
}

/** @param commits of one epoch; not empty */
function boundTimes(
  commits: readonly Commit[],
  { acknowledgements, clockErrorMs = 0, fromMs, toMs }: HistorySources,
): void {
  const { epoch, index: firstIndex } = commits[0] as Commit;
  for (const { versionstamp, sentAtMs, ackedAtMs } of acknowledgements) {
    const commit = epochOf(versionstamp) === epoch ? commits[indexOf(versionstamp) - firstIndex] : undefined;
    if (commit !== undefined) {
      commit.earliestMs = Math.max(commit.earliestMs, sentAtMs - clockErrorMs);
      commit.latestMs = Math.min(commit.latestMs, ackedAtMs + clockErrorMs);
    }
  }
  let latestMs = toMs;
  for (const commit of commits.toReversed()) {
    latestMs = Math.min(latestMs, commit.latestMs);
    commit.latestMs = latestMs;
  }
  let earliestMs = fromMs;
  for (const commit of commits) {
    const isKnown = commit.logged?.commitAtMs === commit.latestMs;
    earliestMs = isKnown ? commit.latestMs : Math.min(commit.latestMs, Math.max(earliestMs, commit.earliestMs));
    commit.earliestMs = earliestMs;
  }
}
