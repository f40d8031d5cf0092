// Expires and merges the objects of one history. This is the only code that deletes from an archive.
//
// An object is deleted only after what replaces it has been read back. Every step follows from a listing alone, so a cleanup may be
// interrupted anywhere, and two may run at once.
import { mustExist } from "@kvorum/base";
import {
  ARCHIVE_BASES_KEPT,
  ARCHIVE_PART_BYTES,
  ARCHIVE_REQUESTS_IN_FLIGHT,
  ARCHIVE_UNFINISHED_MS_MAX,
} from "../limits.ts";
import type { ObjectStore } from "../stores/object-store.ts";
import { type Batch, fetchSegments, isDamage, readSegment, type Segment, writeSegment } from "./archive-format.ts";
import { type Base, headerNameOf, partNamesOf, verifyBase } from "./base.ts";
import { excluding, type History } from "./catalog.ts";
import { isOn, type Range, rangesOf } from "./ranges.ts";

/** The log of this period is merged into one object, in ms: 2,016 objects a week, and every byte is rewritten only once. */
const ARCHIVE_MERGE_WINDOW_MS = 300_000;

export interface CleanupOptions {
  readonly store: ObjectStore;
  readonly nowMs: number;
  readonly retentionMs: number;
  /** The names of bases and segments that failed to decode. The cleanup adds those that it finds. */
  readonly damaged: Set<string>;
  readonly signal: AbortSignal;
  readonly onExpired: (objects: number) => void;
}

/** Merging comes last, so that it adds no copies while deletes are denied. @throws KvorumError — the store's error */
export async function cleanUp(history: History, options: CleanupOptions): Promise<void> {
  const { store, damaged } = options;
  const ranges = rangesOf(excluding(history, damaged));
  const expired = new Set(await expire(history, ranges, options));
  await removeAll(
    findSuperseded(history, ranges, options.nowMs).filter((name) => !expired.has(name)),
    options,
  );
  const byReplacement = groupByReplacement(excluding(history, expired).segments);
  for (const [merged, segments] of byReplacement) {
    if (merged !== null && (await readIntact(merged.name, () => readSegment(store, merged), damaged)) !== null) {
      await removeAll(
        segments.map(({ name }) => name),
        options,
      );
    }
  }
  const unmerged = (byReplacement.get(null) ?? []).filter(({ name }) => !damaged.has(name));
  for (const run of findRuns(unmerged, options)) {
    await merge(history.name, run, options);
  }
}

/** Null if the object is damaged or gone: another archiver may have removed it since the listing. */
export async function readIntact<T>(name: string, read: () => T | Promise<T>, damaged: Set<string>): Promise<T | null> {
  try {
    return damaged.has(name) ? null : await read();
  } catch (error) {
    if (!isDamage(error)) {
      throw error;
    }
    if (error.details.isMissing !== true) {
      damaged.add(name);
    }
    return null;
  }
}

/** Removes what precedes the last base from before the retention period. That base stays, however old. @returns the names */
async function expire(history: History, ranges: readonly Range[], options: CleanupOptions): Promise<readonly string[]> {
  const { store, nowMs, retentionMs, damaged, signal } = options;
  const fromMs = nowMs - retentionMs;
  // By the cluster's clock and the archiver's, since either may have been behind.
  const isOld = ({ atMs, takenAtMs }: Base): boolean => Math.max(atMs, takenAtMs) <= fromMs;
  const oldest = ranges.flatMap(({ branchIndex, bases }) => (branchIndex === null ? bases : [])).findLast(isOld);
  if (oldest === undefined) {
    return [];
  }
  const branches = ranges.filter(({ branchIndex, to }) => branchIndex !== null && to.atMs >= fromMs);
  const kept = [oldest, ...branches.map(({ bases }) => bases.findLast(isOld) ?? bases[0])];
  const keptIndex = Math.min(...kept.map(({ index }) => index));
  const bases = history.bases.filter(({ index }) => index < keptIndex);
  const rest = [
    ...history.segments.filter(({ last }) => last <= keptIndex),
    ...[...history.idleMarks, ...history.gaps, ...history.divergences].filter(({ index }) => index < keptIndex),
  ].map(({ name }) => name);
  for (const base of bases.length > 0 ? new Set(kept) : []) {
    if ((await readIntact(base.name, () => verifyBase(store, base, signal), damaged)) === null) {
      return [];
    }
  }
  // Headers first, so that an interruption leaves no base without its parts or its log.
  const stages = [bases.map(headerNameOf), [...bases.flatMap(partNamesOf), ...rest]];
  for (const names of stages) {
    await removeAll(names, options);
  }
  const names = stages.flat();
  if (names.length > 0) {
    options.onExpired(names.length);
  }
  return names;
}

/** The parts of abandoned bases, and the idle marks before the last one of their range. */
function findSuperseded({ bases, parts, idleMarks }: History, ranges: readonly Range[], nowMs: number): string[] {
  const finished = new Set(bases.flatMap(partNamesOf));
  const abandoned = parts.filter(
    ({ name, takenAtMs }) => !finished.has(name) && takenAtMs < nowMs - ARCHIVE_UNFINISHED_MS_MAX,
  );
  const marks = ranges.flatMap(({ spans, from, to, branchIndex }) =>
    idleMarks
      .filter(
        (mark) => isOn(spans, mark) && Math.max(from.index, branchIndex ?? 0) <= mark.index && mark.index <= to.index,
      )
      .sort((a, b) => a.index - b.index || a.atMs - b.atMs)
      .slice(0, -1),
  );
  return [...abandoned, ...marks].map(({ name }) => name);
}

/** The plain segments in log order, by the merged one that has all their entries; null: none has. */
function groupByReplacement(segments: readonly Segment[]): Map<Segment | null, Segment[]> {
  const sorted = segments.toSorted(
    (a, b) => a.epoch - b.epoch || a.first - b.first || Number(b.isMerged) - Number(a.isMerged),
  );
  const groups = new Map<Segment | null, Segment[]>();
  let merged: Segment | undefined;
  for (const segment of sorted) {
    const replacement: Segment | null = merged?.epoch === segment.epoch && segment.last <= merged.last ? merged : null;
    if (segment.isMerged) {
      merged = replacement ?? segment;
    } else {
      groups.getOrInsertComputed(replacement, () => []).push(segment);
    }
  }
  return groups;
}

/** Consecutive segments of one epoch and one time window, other than the current window. */
function findRuns(segments: readonly Segment[], { nowMs, retentionMs }: CleanupOptions): Segment[][] {
  // A merged segment expires as a whole, so a short retention period needs short ones.
  const windowOf = (atMs: number): number =>
    Math.floor(atMs / Math.min(ARCHIVE_MERGE_WINDOW_MS, retentionMs / ARCHIVE_BASES_KEPT));
  const closed = segments.filter(({ toMs }) => windowOf(toMs) !== windowOf(nowMs));
  const runs: Segment[][] = [];
  for (const group of Map.groupBy(closed, ({ epoch, toMs }) => `${epoch}/${windowOf(toMs)}`).values()) {
    let last = Number.NEGATIVE_INFINITY;
    for (const segment of group) {
      if (segment.first > last + 1) {
        runs.push([]);
      }
      mustExist(runs.at(-1), "a run").push(segment);
      last = Math.max(last, segment.last);
    }
  }
  return runs.filter((run) => run.length > 1);
}

/** Each segment ends up whole in one merged segment. The next cleanup removes it. */
async function merge(
  history: string,
  run: readonly Segment[],
  { store, damaged, signal }: CleanupOptions,
): Promise<void> {
  const batches: Batch[] = [];
  let bytes = 0;
  let index = 0;
  for await (const { segment, decode } of fetchSegments(store, run)) {
    signal.throwIfAborted();
    const [batch] = (await readIntact(segment.name, decode, damaged)) ?? [];
    if (batch === undefined) {
      return;
    }
    if (bytes >= ARCHIVE_PART_BYTES && segment.last > index) {
      await writeSegment(store, history, batches.splice(0));
      [bytes, index] = [0, 0];
    }
    if (segment.last > index) {
      const entries = batch.entries.filter((entry) => entry.index > index);
      batches.push({ ...batch, entries });
      bytes += entries.reduce((sum, { frame }) => sum + frame.length, 0);
      index = segment.last;
    }
  }
  await writeSegment(store, history, batches);
}

async function removeAll(names: readonly string[], { store, signal }: CleanupOptions): Promise<void> {
  for (let i = 0; i < names.length; i += ARCHIVE_REQUESTS_IN_FLIGHT) {
    signal.throwIfAborted();
    await Promise.all(names.slice(i, i + ARCHIVE_REQUESTS_IN_FLIGHT).map((name) => store.remove(name)));
  }
}
