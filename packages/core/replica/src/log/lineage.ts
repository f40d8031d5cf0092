// The lineage of the log: the epoch of each index. A forced failover begins an epoch at an index; whatever the old
// primary region appended from that index on is a branch, not history.
//
// An epoch is begun once, by one claimant (epoch-claim.ts), so its number also identifies everything before it: two
// logs with the same epoch at the same index agree up to there. The index alone proves nothing.
//
// A restore cannot know which epochs were begun after its backup, or by other restores of it. So it also skips a random
// number of indexes, which makes its versionstamps unique. Its epoch has two steps: the first covers the skipped
// indexes, the second its entries.
import { assert, createLogIndex, type Epoch, type LogIndex } from "@kvorum/base";
import type { Bookmark } from "@kvorum/kv";
import { REPLICATION_LAG_ENTRIES_MAX } from "../limits.ts";
import type { LineageRecord } from "../ports/log-store.ts";
import type { Lineage } from "../ports/peer-transport.ts";

/** Where a position (epoch, index) lies, as seen from a lineage. */
export type LineagePlace =
  /** On the lineage; or past the end of the log, in the current epoch. */
  | { readonly kind: "on" }
  /** On a branch abandoned by a forced failover. The lineage shares its log up to forkIndex at most. */
  | { readonly kind: "branch"; readonly forkIndex: LogIndex }
  /** In an epoch that this lineage does not know yet: the local replica is behind. */
  | { readonly kind: "later" };

/** Where a bookmark lies relative to a replica's log. */
export type BookmarkPlace =
  { readonly kind: "ok" } | { readonly kind: "lost"; readonly message: string } | { readonly kind: "ahead" };

/** The epoch of the entry at `index`; for a future index, the epoch that it would belong to. */
export function epochAt(lineage: Lineage, index: LogIndex): Epoch {
  return lineage[stepAt(lineage, index)]?.epoch ?? firstOf(lineage).epoch;
}

export function currentEpoch(lineage: Lineage): Epoch {
  const current = lineage.at(-1);
  assert(current !== undefined, "a lineage has an epoch");
  return current.epoch;
}

/** Appends an epoch to the lineage. Precondition: it is later than the current epoch, and starts no earlier. */
export function extendLineage(lineage: Lineage, epoch: Epoch, startIndex: LogIndex): Lineage {
  const current = lineage.at(-1);
  assert(current !== undefined, "a lineage has an epoch");
  assert(epoch > current.epoch, `epoch ${epoch} does not follow epoch ${current.epoch}`);
  assert(
    startIndex >= current.startIndex,
    `epoch ${epoch} cannot start at ${startIndex}, before epoch ${current.epoch} at ${current.startIndex}`,
  );
  return [...lineage, { epoch, startIndex }];
}

/** Where an entry of (epoch, index) lies. Index 0, before the first entry, is on every lineage. */
export function placeOnLineage(lineage: Lineage, { epoch, index }: Bookmark): LineagePlace {
  if (index === 0 || epochAt(lineage, index) === epoch) {
    return { kind: "on" };
  }
  if (epoch > currentEpoch(lineage)) {
    return { kind: "later" };
  }
  return { kind: "branch", forkIndex: lastIndexSharedWith(lineage, epoch, index) };
}

/**
 * The last index that a log has in common with `lineage`, given the log's own lineage. Null if they have not diverged:
 * the log is a prefix of it, or continues in its current epoch.
 */
export function forkIndexOf(
  lineage: Lineage,
  log: { readonly lineage: Lineage; readonly lastIndex: LogIndex },
): LogIndex | null {
  const shared = stepsShared(lineage, log.lineage);
  assert(shared > 0, "two lineages of one cluster share their first epoch");
  const forkIndex = Math.min(endOfStep(lineage, shared - 1), endOfStep(log.lineage, shared - 1));
  return forkIndex < log.lastIndex ? createLogIndex(forkIndex) : null;
}

/**
 * Whether a session's bookmark is still part of history.
 * @param lastIndex the last index that this replica knows of; a bookmark past it is `ahead`
 */
export function checkBookmark(lineage: Lineage, bookmark: Bookmark, lastIndex: LogIndex): BookmarkPlace {
  const place = placeOnLineage(lineage, bookmark);
  if (place.kind !== "branch" && isOfOtherHistory(lineage, bookmark, lastIndex)) {
    const message = `the bookmark is at index ${bookmark.index} of epoch ${bookmark.epoch}, in a history that a restore from backup separated from this one`;
    return { kind: "lost", message };
  }
  switch (place.kind) {
    case "later":
      return { kind: "ahead" };
    case "on":
      return { kind: bookmark.index > lastIndex ? "ahead" : "ok" };
    case "branch":
      return { kind: "lost", message: lostMessage(lineage, bookmark, place.forkIndex) };
  }
}

/** The random index at which the latest restore continued the log; 0 if it was never restored. */
export function restoreIndexOf(lineage: Lineage): number {
  return lineage.findLast((_, step) => isSkipped(lineage, step - 1))?.startIndex ?? 0;
}

/** One step for each epoch, as operators and checkers expect. */
export function epochsOf(lineage: Lineage): Lineage {
  return lineage.filter((_, step) => !isSkipped(lineage, step - 1));
}

function isSkipped(lineage: Lineage, step: number): boolean {
  return step >= 0 && lineage[step]?.epoch === lineage[step + 1]?.epoch;
}

/** True if a restore skipped the index, or it is further from this log's end than any replica can lag. */
function isOfOtherHistory(lineage: Lineage, { epoch, index }: Bookmark, lastIndex: LogIndex): boolean {
  const isAhead = index > lastIndex || epoch > currentEpoch(lineage);
  const isFar = lastIndex > 0 && Math.abs(index - lastIndex) > REPLICATION_LAG_ENTRIES_MAX;
  return (isAhead && isFar) || isSkipped(lineage, stepAt(lineage, index));
}

function lostMessage(lineage: Lineage, { epoch, index }: Bookmark, forkIndex: LogIndex): string {
  return (
    `the bookmark is at index ${index} of epoch ${epoch}, on a branch that a forced failover left behind after index ` +
    `${forkIndex}; the cluster is in epoch ${currentEpoch(lineage)}`
  );
}

/**
 * An epoch missing from this lineage began after the nearest earlier epoch on it, and shares nothing with later ones.
 */
function lastIndexSharedWith(lineage: Lineage, epoch: Epoch, index: LogIndex): LogIndex {
  const step = lineage.findLastIndex((candidate) => candidate.epoch <= epoch);
  return createLogIndex(Math.min(index, endOfStep(lineage, Math.max(0, step))));
}

/** How many leading steps two lineages have in common. */
function stepsShared(one: Lineage, other: Lineage): number {
  const parted = one.findIndex((step, i) => {
    const twin = other[i];
    return twin === undefined || twin.epoch !== step.epoch || twin.startIndex !== step.startIndex;
  });
  return parted === -1 ? one.length : parted;
}

/** The last index of a step: unbounded for the current epoch. */
function endOfStep(lineage: Lineage, step: number): number {
  const next = lineage[step + 1];
  return next === undefined ? Number.POSITIVE_INFINITY : next.startIndex - 1;
}

function stepAt(lineage: Lineage, index: LogIndex): number {
  return lineage.findLastIndex((step) => step.startIndex <= index);
}

function firstOf(lineage: Lineage): Lineage[number] {
  const first = lineage[0];
  assert(first !== undefined, "a lineage has an epoch");
  return first;
}

/** The latest epoch that this replica participates in or has promised: it grants no lease to an earlier one. */
export function highestEpochOf({ epoch, promised }: LineageRecord): Epoch {
  return promised !== null && promised.epoch > epoch ? promised.epoch : epoch;
}

/** Whether a later epoch is promised and has not begun here. */
export function isFrozen(record: LineageRecord): boolean {
  return highestEpochOf(record) > record.epoch;
}
