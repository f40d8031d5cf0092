// Preconditions of an append in every log store: contiguous entries with no gap to the log, and no regression of term
// or vote.
import { assert, broken, createLogIndex, type LogIndex } from "@kvorum/base";
import type { LogReader } from "@kvorum/raft";
import type { LogAppend, LogStore } from "@kvorum/replica";

/** @throws KvorumError invariant_broken — a gap, a start before the log, a decreasing term, or two truncation points */
export function checkAppend(
  log: Pick<LogReader, "firstIndex" | "lastIndex" | "termAt">,
  { entries, truncateAfter }: LogAppend,
): void {
  if (truncateAfter !== undefined) {
    assert(
      entries.length === 0,
      `entries from ${entries[0]?.index} replace the log, truncateAfter ${truncateAfter} too`,
    );
    const kept = truncateAfter >= log.firstIndex - 1;
    assert(kept, `the log starts at ${log.firstIndex}, it cannot be truncated after ${truncateAfter}`);
  }
  const start = entries[0]?.index;
  if (start === undefined) {
    return;
  }
  if (!(start >= log.firstIndex)) {
    broken(`the log starts at ${log.firstIndex}, entries at ${start} are before it`);
  }
  if (!(start <= log.lastIndex + 1)) {
    broken(`the log ends at ${log.lastIndex}, entries at ${start} would leave a gap`);
  }
  let index: number = start;
  let term: number = log.termAt(createLogIndex(start - 1)) ?? 0;
  for (const entry of entries) {
    if (entry.index !== index) {
      broken(`entry ${index} was expected, found ${entry.index}`);
    }
    if (!(entry.term >= term)) {
      broken(`terms never decrease: ${term}, then ${entry.term} at index ${entry.index}`);
    }
    term = entry.term;
    index += 1;
  }
}

/**
 * Within an epoch the term never decreases and a term's vote never changes; otherwise a replica could vote twice and
 * elect two leaders. A later epoch has its own voters and terms, and so has another history.
 * @throws KvorumError invariant_broken — an earlier epoch or term, or another vote in the same term
 */
export function checkPromises(
  before: Pick<LogStore, "hardState" | "lineage">,
  {
    hardState,
    lineage,
    leavesHistory,
  }: Partial<Pick<LogAppend, "hardState" | "lineage">> & { readonly leavesHistory?: true },
): void {
  const epoch = lineage?.epoch ?? before.lineage.epoch;
  assert(epoch >= before.lineage.epoch, `epoch ${epoch} follows epoch ${before.lineage.epoch}`);
  if (hardState === undefined || leavesHistory || epoch > before.lineage.epoch) {
    return;
  }
  const { term, vote } = before.hardState;
  assert(hardState.term >= term, `term ${hardState.term} follows term ${term} in epoch ${epoch}`);
  const isKept = hardState.term > term || vote === null || hardState.vote === vote;
  assert(isKept, `the vote of term ${term} in epoch ${epoch} went to ${vote}, and would go to ${hardState.vote}`);
}

interface ChangedEntries extends Pick<LogAppend, "entries"> {
  readonly truncateAfter?: LogIndex | undefined;
}

/** The first index that an append replaces; undefined when it only adds, or changes no entry. */
export function replacedFrom({ entries, truncateAfter }: ChangedEntries): number | undefined {
  return entries[0]?.index ?? (truncateAfter === undefined ? undefined : truncateAfter + 1);
}

/** @throws KvorumError invariant_broken — a compaction past either end of the log */
export function checkCompaction(log: Pick<LogReader, "base" | "lastIndex">, through: number): void {
  assert(through >= log.base.index, `the log starts after ${log.base.index}, it is not compacted through ${through}`);
  assert(through <= log.lastIndex, `the log ends at ${log.lastIndex}, it is not compacted through ${through}`);
}
