// The range that a read actually covered, as observable by its client.
import { successorOf } from "@kvorum/base";
import { AFTER_EVERY_PART, isSingleKeyRange, isWholeKey, singleKeyRange } from "@kvorum/keyspace";
import type { KvEntry, ReadRange } from "@kvorum/kv";

/**
 * Ends at the last entry if the limit was reached. A one-entry read starting at a key is a point read: the npm client
 * of KV Connect reads one key this way, and discards any later key that it finds. A list page never starts at a
 * complete key.
 */
export function coveredRange(range: ReadRange, entries: readonly KvEntry[]): ReadRange {
  if (isFirstFromKeyOn(range)) {
    return { ...range, ...singleKeyRange(range.start) };
  }
  const last = entries.at(-1);
  if (last === undefined || entries.length < range.limit || isSingleKeyRange(range)) {
    return range;
  }
  return range.reverse ? { ...range, start: last.key } : { ...range, end: successorOf(last.key) };
}

function isFirstFromKeyOn({ start, end, limit, reverse }: ReadRange): boolean {
  return limit === 1 && end.length === 1 && end[0] === AFTER_EVERY_PART && !reverse && isWholeKey(start);
}
