// Decides whether the calls of a finding show that a change is safe. Where they do not, the finding states only its cost.
import { sumOf } from "@kvorum/base";
import {
  ATOMIC_WRITE_BYTES_MAX,
  ATOMIC_WRITE_KEY_BYTES_MAX,
  LIST_BATCH_ENTRIES_DEFAULTED_MAX,
  MUTATIONS_MAX,
  READ_RANGES_MAX,
} from "@kvorum/keyspace";
import type { CallEvent } from "./events.ts";
import type { ProfiledCall } from "./profile.ts";

export type Call = ProfiledCall & { readonly event: CallEvent };
/** In the order in which they began. */
export type Calls = readonly Call[];

export interface Advice {
  readonly text: string;
  /** The sequential round trips that the calls take after the change. */
  readonly roundTrips: number;
}

/** The lines of one of the application's files; none if it cannot be read. */
export type ReadSource = (file: string) => readonly string[];

/** Code that may skip what follows it, or that begins another function. `next()` is how a middleware calls its handler. */
const CONTROL_TRANSFER = /\b(?:return|throw|function|next)\b|=>/;

/** For reads from one line. @param all the calls of the request */
export function adviseReadLoop(reads: Calls, all: Calls): Advice | undefined {
  const found = reads.map(({ entries }) => entries > 0);
  // A loop that ends at its first hit or miss is a search, whose keys are not known in advance.
  const isSearch = found.slice(0, -1).every((it) => it !== found.at(-1));
  if (isSearch || !spanOf(reads, all).every(isRead) || !isUninterrupted(reads, all)) {
    return undefined;
  }
  // The calls cannot show that: a key may be a hash of an earlier result.
  const condition = "unless a key depends on an earlier read";
  return reads.every(({ method }) => method === "get")
    ? {
        text: `use getMany, ${READ_RANGES_MAX} keys at a time, ${condition}`,
        roundTrips: Math.ceil(reads.length / READ_RANGES_MAX),
      }
    : { text: `use Promise.all, ${condition}`, roundTrips: 1 };
}

/** Never Promise.all: it would let other requests see a later write before an earlier one. */
export function adviseWrites(writes: Calls, all: Calls, readSource: ReadSource): Advice | undefined {
  const keys = writes.flatMap(({ event }) => (event.kind === "write" ? event.keys : []));
  const keyBytes = keys.join("").length / 2;
  const fits =
    sumOf(writes, (call) => call.entries) <= MUTATIONS_MAX &&
    keyBytes <= ATOMIC_WRITE_KEY_BYTES_MAX &&
    keyBytes + sumOf(writes, (call) => call.valueBytes) <= ATOMIC_WRITE_BYTES_MAX;
  // What follows a checked commit may depend on its result. A key that is written twice, such as a lock, is meant to be seen in between.
  const isUnconditional = writes.every(({ event }) => event.kind === "write" && event.checkedKeys.length === 0);
  const isLoop = new Set(writes.map(({ frames }) => frames.join())).size < writes.length;
  const condition = isLoop ? `of up to ${MUTATIONS_MAX} writes` : "unless the code can return between them";
  const isAdjacent = spanOf(writes, all).length === writes.length;
  const isOneStep = writes.slice(1).every((write, i) => belongTogether(writes[i] ?? write, write, readSource));
  return fits &&
    isUnconditional &&
    isAdjacent &&
    isOneStep &&
    new Set(keys).size === keys.length &&
    isUninterrupted(writes, all)
    ? { text: `use one atomic(), ${condition}`, roundTrips: 1 }
    : undefined;
}

/**
 * Whether one function makes both writes, and always the second after the first. Not so a middleware and its handler: a rate limiter
 * whose write was merged with the handler's would no longer count the requests that it refuses.
 */
function belongTogether(first: Call, second: Call, readSource: ReadSource): boolean {
  const isOneLine = first.frames[0] === second.frames[0];
  // After a loop's first await, the stack may no longer show its caller.
  if (isOneLine && (first.keyPattern === second.keyPattern || first.frames[1] === second.frames[1])) {
    return true;
  }
  // Of writes through one helper, the callers decide.
  const [from, to] = [first, second].map(({ frames }) => /^(.*):(\d+)$/.exec(frames[isOneLine ? 1 : 0] ?? ""));
  if (!from?.[1] || from[1] !== to?.[1]) {
    return false;
  }
  const lines = readSource(from[1])
    .slice(Number(from[2]) - 1, Number(to[2]))
    .filter((line) => line.trim() !== "");
  // The end of a function is a brace that is indented less than the statement before it.
  const indent = lines[0]?.search(/\S/) ?? 0;
  const leavesBlock = lines.some((line) => line.search(/\S/) < indent && line.trimStart().startsWith("}"));
  const code = [...lines.slice(0, -1), lines.at(-1)?.replace(/^\s*return\b/, "")].join("\n");
  return lines.length > 0 && !leavesBlock && !CONTROL_TRANSFER.test(code);
}

/** A request that writes may read again on purpose, as in a retry loop. So may one line that polls. */
export function adviseRepeatedRead(reads: Calls, all: Calls): Advice | undefined {
  const areAllDistinct = new Set(reads.map(({ frames }) => frames.join())).size === reads.length;
  // Reading a version before and after other keys validates them.
  const mayValidate = spanOf(reads, all).length > reads.length;
  return areAllDistinct && !mayValidate && all.every(isRead) && isUninterrupted(reads, all)
    ? { text: "read it once, and reuse the entry", roundTrips: 1 }
    : undefined;
}

export function adviseListBatches(batches: Calls, all: Calls): Advice | undefined {
  const roundTrips = Math.floor(sumOf(batches, (call) => call.entries) / LIST_BATCH_ENTRIES_DEFAULTED_MAX) + 1;
  return roundTrips < batches.length && spanOf(batches, all).every(isRead) && isUninterrupted(batches, all)
    ? { text: `use batchSize: ${LIST_BATCH_ENTRIES_DEFAULTED_MAX}`, roundTrips }
    : undefined;
}

/** Whether the application itself made the calls, on one database, and waited for nothing else between them, such as a fetch or a timer. */
function isUninterrupted(calls: Calls, all: Calls): boolean {
  return (
    calls.every(({ event, database }) => event.library === undefined && database === calls[0]?.database) &&
    spanOf(calls, all).every(({ event }, i) => i === 0 || event.followsAtOnce)
  );
}

/** The request's calls from the first of these to the last. */
function spanOf(calls: Calls, all: Calls): Calls {
  const isOwn = (call: Call): boolean => call === calls[0] || call === calls.at(-1);
  return all.slice(all.findIndex(isOwn), all.findLastIndex(isOwn) + 1);
}

function isRead({ event }: Call): boolean {
  return event.kind === "read";
}
