// Finds the avoidable round trips and the stale reads among the calls of one request.
// Advice is left out for checked writes, writes that exceed one commit, calls with other I/O between them, and calls of a library or outside a handler.
import { counted, formatMs, mustExist } from "@kvorum/base";
import {
  type Advice,
  adviseListBatches,
  adviseReadLoop,
  adviseRepeatedRead,
  adviseWrites,
  type Call,
  type Calls,
  type ReadSource,
} from "./advice.ts";
import { busyMs, endMs } from "./critical-path.ts";
import type { WholeList } from "./events.ts";
import type { Finding, FindingKind } from "./profile.ts";
import { RoundTripCounter } from "./round-trip-counter.ts";

/** Two sequential calls from one line are often a helper that is used twice; three indicate a loop. */
const LOOP_CALLS_MIN = 3;
/** The cost of a list without a limit is stated for this many entries. */
const LIST_COST_ENTRIES = 1_000;

/** The slowest first. No call is in two findings about round trips. @param calls in the order in which they began */
export function findingsOf(calls: Calls, wholeLists: readonly WholeList[], readSource: ReadSource): readonly Finding[] {
  const byCall = groupsOf(calls, ({ callId }) => callId);
  const loops = findLoops(byCall.map(firstOf));
  const batched = byCall.filter((batches) => batches.length > 1 && firstOf(batches).method === "list");
  const explained = new Set([...loops, ...batched].flat());
  const repeats = findRepeatedReads(calls, explained);
  const runs = findWriteRuns(calls, explained);
  return [
    ...loops.map((loop) => loopFinding(loop, calls, readSource)),
    ...batched.map((batches) => batchesFinding(batches, calls)),
    ...repeats.map((reads) => repeatFinding(reads, calls)),
    ...runs.map((run) => runFinding(run, calls, readSource)),
    ...unlimitedLists(calls, wholeLists),
    ...conflictRetries(calls),
    ...missedWrites(calls),
  ].sort((a, b) => b.durationMs - a.durationMs);
}

function findLoops(calls: Calls): readonly Calls[] {
  const hasConflict = calls.some(({ outcome }) => outcome === "check_failed");
  // Retries and repeated reads use the same keys, and have findings of their own.
  const isRepetition = (group: Calls): boolean =>
    (hasConflict || firstOf(group).method === "get") && new Set(group.map(keyOf)).size < LOOP_CALLS_MIN;
  const succeeded = calls.filter(({ outcome, method }) => outcome === "ok" && method !== "watch");
  return groupsOf(succeeded, lineOf)
    .flatMap(splitByKeys)
    .flatMap(splitByCaller)
    .filter((group) => sequentialCount(group) >= LOOP_CALLS_MIN && !isRepetition(group));
}

/** One helper may read several kinds of key. If no pattern repeats, the first part of the key is what the loop varies. */
function splitByKeys(calls: Calls): readonly Calls[] {
  const groups = groupsOf(calls, ({ keyPattern }) => keyPattern);
  return groups.length === calls.length ? [calls] : groups;
}

/** After a loop's first await, the stack no longer shows callers that do not await it: its first call may have another caller. */
function splitByCaller(calls: Calls): readonly Calls[] {
  const groups = groupsOf(calls, ({ frames }) => frames[1]);
  const [first = [], second = [], ...others] = groups;
  return first.length === 1 && second.length > 1 ? [[...first, ...second], ...others] : groups;
}

function loopFinding(loop: Calls, all: Calls, readSource: ReadSource): Finding {
  const call = firstOf(loop);
  return findingFrom(call.consistency === null ? "sequential_writes" : "sequential_reads", loop, {
    summary: `${loop.length} × ${callText(call)}`,
    advice: call.consistency === null ? adviseWrites(loop, all, readSource) : adviseReadLoop(loop, all),
  });
}

function batchesFinding(batches: Calls, all: Calls): Finding {
  const call = firstOf(batches);
  return findingFrom("list_batches", batches, {
    summary: `${callText(call)} in ${batches.length} batches`,
    advice: adviseListBatches(batches, all),
  });
}

/** Such a list is quick while the data is small, so the finding states what further entries would cost. One per line: its longest list. */
function unlimitedLists(calls: Calls, wholeLists: readonly WholeList[]): readonly Finding[] {
  const lists = wholeLists
    .map(({ callId, batchSize }) => ({ batchSize, batches: calls.filter((call) => call.callId === callId) }))
    .filter(({ batches }) => batches.length > 0)
    .map((list) => ({ ...list, entries: list.batches.reduce((sum, { entries }) => sum + entries, 0) }))
    .sort((a, b) => a.entries - b.entries);
  return [...new Map(lists.map((list) => [lineOf(firstOf(list.batches)), list])).values()].map(
    ({ batchSize, batches, entries }) => {
      const roundTrips = Math.ceil(LIST_COST_ENTRIES / batchSize);
      const costMs = roundTrips * Math.min(...batches.map(({ durationMs }) => durationMs));
      const cost = `each ${LIST_COST_ENTRIES.toLocaleString("en")} take ${counted(roundTrips, "round trip")}, about ${formatMs(costMs)}`;
      const summary = `${callText(firstOf(batches))} has no limit, and read ${counted(entries, "entry", "entries")}; ${cost}`;
      return findingFrom("unlimited_list", batches, { summary });
    },
  );
}

/** Reads of a key whose value the request already had, each group with its first read. */
function findRepeatedReads(calls: Calls, explained: ReadonlySet<Call>): readonly Calls[] {
  const groups: Call[][] = [];
  const readsByKey = new Map<string, Call[]>();
  for (const call of calls) {
    const { event } = call;
    if (event.kind === "write") {
      // After a conflict, any key may have changed.
      for (const key of call.outcome === "ok"
        ? event.keys.map((hex) => `${call.database} ${hex}`)
        : readsByKey.keys()) {
        readsByKey.delete(key);
      }
    } else if (call.method === "get" && isCostly(call) && !explained.has(call)) {
      const reads = readsByKey.get(keyOf(call));
      if (reads === undefined) {
        groups.push([call]);
        readsByKey.set(keyOf(call), mustExist(groups.at(-1), "the new group"));
      } else if (call.offsetMs >= endMs(firstOf(reads))) {
        reads.push(call);
      }
    }
  }
  return groups.filter((reads) => reads.length > 1);
}

function repeatFinding(reads: Calls, all: Calls): Finding {
  const summary = `${callText(firstOf(reads))} reads one key ${reads.length} times${otherLinesText(reads)}`;
  return findingFrom("repeated_read", reads, { summary, advice: adviseRepeatedRead(reads, all) });
}

/** Writes from different lines that were awaited one after another. */
function findWriteRuns(calls: Calls, explained: ReadonlySet<Call>): readonly Calls[] {
  const runs: Call[][] = [[]];
  for (const call of calls) {
    const run = mustExist(runs.at(-1), "the current run");
    if (explained.has(call) || !isCostly(call) || call.event.kind === "read") {
      runs.push([]);
    } else if (call.database === run[0]?.database) {
      run.push(call);
    } else {
      runs.push([call]);
    }
  }
  // The application cannot merge the calls that a library makes for one line.
  return runs.filter((run) => sequentialCount(run) > 1 && new Set(run.map(({ frames }) => frames.join())).size > 1);
}

function runFinding(run: Calls, all: Calls, readSource: ReadSource): Finding {
  const call = firstOf(run);
  return findingFrom("separate_writes", run, {
    summary: `${run.length} writes in ${sequentialCount(run)} round trips: ${callText(call)}${otherLinesText(run)}`,
    advice: adviseWrites(run, all, readSource),
  });
}

function conflictRetries(calls: Calls): readonly Finding[] {
  const commits = calls.filter(({ method }) => method === "commit");
  return groupsOf(commits, lineOf).flatMap((attempts) => {
    const retried = attempts.filter(
      (attempt) => attempt.outcome === "check_failed" && attempts.some((later) => later.offsetMs >= endMs(attempt)),
    );
    if (retried.length === 0) {
      return [];
    }
    return findingFrom("conflict_retries", retried, {
      summary: `${callText(firstOf(retried))} retried after ${retried.length === 1 ? "a conflict" : `${retried.length} conflicts`}`,
    });
  });
}

function missedWrites(calls: Calls): readonly Finding[] {
  const reads = calls.filter(({ missedWrite }) => missedWrite !== null);
  return groupsOf(reads, lineOf).map((group) => {
    const call = firstOf(group);
    const {
      frames: [line = "an unknown line"],
      region,
    } = mustExist(call.missedWrite ?? undefined, "the missed write");
    const finding = findingFrom("missed_own_write", group, {
      summary: `${callText(call)} missed the write at ${line} in ${region}`,
    });
    return { ...finding, advice: "use a strong read after a write" };
  });
}

function findingFrom(
  kind: FindingKind,
  calls: Calls,
  { summary, advice }: { readonly summary: string; readonly advice?: Advice | undefined },
): Finding {
  const first = firstOf(calls);
  const isLoop = kind === "sequential_reads" || kind === "sequential_writes";
  const { frames } = (isLoop ? calls.findLast((call) => call.frames.length > 1) : undefined) ?? first;
  const durationMs = busyMs(calls);
  const roundTripMs = Math.min(...calls.map((call) => call.durationMs));
  const savedMs = advice === undefined ? 0 : Math.max(0, durationMs - advice.roundTrips * roundTripMs);
  return { kind, summary, advice: advice?.text ?? "", frames, count: calls.length, durationMs, savedMs };
}

function sequentialCount(calls: Calls): number {
  const counter = new RoundTripCounter();
  for (const { offsetMs, durationMs } of calls.toSorted((a, b) => endMs(a) - endMs(b))) {
    counter.add({ startedAtMs: offsetMs, durationMs });
  }
  return counter.count;
}

/** Outside a loop, only a round trip to the primary region is worth a finding. */
function isCostly({ toPrimary, outcome, method }: Call): boolean {
  return toPrimary && outcome === "ok" && method !== "watch";
}

function keyOf({ database, event }: Call): string {
  return `${database} ${event.kind === "read" ? event.requested?.start : event.keys[0]}`;
}

function lineOf({ frames, method, consistency }: Call): string {
  return `${frames[0]} ${method} ${consistency}`;
}

function callText({ method, keyPattern, consistency, event: { library } }: Call): string {
  const through = library && `in ${library.method && `${library.method}() of `}${library.name}`;
  return [method, keyPattern, consistency, through].filter(Boolean).join(" ");
}

/** The lines besides the first call's. Of calls through one helper, the callers' lines. */
function otherLinesText(calls: Calls): string {
  const depth = calls.every(({ frames }) => frames[0] === firstOf(calls).frames[0]) ? 1 : 0;
  const lines = [...new Set(calls.flatMap(({ frames }) => frames[depth] ?? []))].slice(1);
  return lines.length === 0 ? "" : `, then ${lines.join(", ")}`;
}

function groupsOf(calls: Calls, groupOf: (call: Call) => unknown): readonly Calls[] {
  return [...Map.groupBy(calls, groupOf).values()];
}

function firstOf(calls: Calls): Call {
  return mustExist(calls[0], "the first call of a group");
}
