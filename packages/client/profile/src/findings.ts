// Finds the avoidable round trips and the stale reads among the calls of one request.
import { mustExist } from "@kvorum/base";
import { READ_ENTRIES_MAX } from "@kvorum/keyspace";
import { busyMs, endMs } from "./critical-path.ts";
import type { CallEvent } from "./events.ts";
import { LOOP_CALLS_MIN } from "./limits.ts";
import type { Finding, FindingKind, ProfiledCall } from "./profile.ts";
import { RoundTripCounter } from "./round-trip-counter.ts";

type Call = ProfiledCall & { readonly event: CallEvent };
type Calls = readonly Call[];

/** How to make several calls in one round trip. */
const BATCH_METHODS: Readonly<Record<string, { readonly read: string; readonly write: string }>> = {
  "": { read: "getMany", write: "one atomic()" },
  kvdex: { read: "findMany() of kvdex", write: "addMany() or one atomic() of kvdex" },
};

/** The slowest first. No call is in two findings about round trips. @param calls in the order in which they began */
export function findingsOf(calls: Calls): readonly Finding[] {
  const byCall = groupsOf(calls, ({ callId }) => callId);
  const loops = findLoops(byCall.map(firstOf));
  const batched = byCall.filter((batches) => batches.length > 1 && firstOf(batches).method === "list");
  const explained = new Set([...loops, ...batched].flat());
  const repeats = findRepeatedReads(calls, explained);
  const runs = findRuns(calls, new Set([...explained, ...repeats.flatMap((reads) => reads.slice(1))]));
  return [
    ...loops.map(loopFinding),
    ...batched.map(batchesFinding),
    ...repeats.map(repeatFinding),
    ...runs.map(runFinding),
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
    .flatMap(splitByCaller)
    .filter((group) => sequentialCount(group) >= LOOP_CALLS_MIN && !isRepetition(group));
}

/** After a loop's first await, the stack no longer shows callers that do not await it: its first call may have another caller. */
function splitByCaller(calls: Calls): readonly Calls[] {
  const groups = groupsOf(calls, ({ frames }) => frames[1]);
  const [first = [], second = [], ...others] = groups;
  return first.length === 1 && second.length > 1 ? [[...first, ...second], ...others] : groups;
}

function loopFinding(loop: Calls): Finding {
  const call = firstOf(loop);
  return findingFrom(call.consistency === null ? "sequential_writes" : "sequential_reads", loop, {
    summary: `${loop.length} × ${callText(call)}`,
    advice: batchAdvice(loop),
  });
}

function batchAdvice(calls: Calls): string {
  const { consistency, event } = firstOf(calls);
  const library = event.library?.name ?? "";
  const methods = Object.hasOwn(BATCH_METHODS, library) ? BATCH_METHODS[library] : undefined;
  if (consistency === null) {
    return `use ${methods?.write ?? `a batch or transaction of ${library}`}, or Promise.all`;
  }
  const isBatchable = calls.every((call) => call.method === "get" && (call.event.library?.name ?? "") === library);
  return `use ${(isBatchable && methods?.read) || "Promise.all"}${eventualAdvice(consistency)}`;
}

function eventualAdvice(consistency: string | null): string {
  return consistency === "strong" ? ", or an eventual read" : "";
}

function batchesFinding(batches: Calls): Finding {
  const call = firstOf(batches);
  return findingFrom("list_batches", batches, {
    summary: `${callText(call)} in ${batches.length} batches`,
    advice: `use a limit${call.entries < READ_ENTRIES_MAX ? " or a larger batchSize" : ""}${eventualAdvice(call.consistency)}`,
  });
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

function repeatFinding(reads: Calls): Finding {
  const summary = `${callText(firstOf(reads))} reads one key ${reads.length} times${otherLinesText(reads)}`;
  const finding = findingFrom("repeated_read", reads, { summary, advice: "read it once, and reuse the entry" });
  return { ...finding, savedMs: busyMs(reads.slice(1)) };
}

/** Calls from different lines that were awaited one after another: writes, or reads whose keys were known before the first. */
function findRuns(calls: Calls, explained: ReadonlySet<Call>): readonly Calls[] {
  const runs: Call[][] = [[]];
  for (const call of calls) {
    const run = mustExist(runs.at(-1), "the current run");
    const [first] = run;
    const { event } = call;
    if (explained.has(call) || !isCostly(call)) {
      runs.push([]);
    } else if (
      first?.event.kind === event.kind &&
      (event.kind === "write" ? call.database === first.database : event.dependsOnCallId < first.callId)
    ) {
      run.push(call);
    } else {
      runs.push([call]);
    }
  }
  // The application cannot merge the calls that a library makes for one line.
  return runs.filter((run) => sequentialCount(run) > 1 && new Set(run.map(({ frames }) => frames.join())).size > 1);
}

function runFinding(run: Calls): Finding {
  const call = firstOf(run);
  const isRead = call.consistency !== null;
  return findingFrom(isRead ? "independent_reads" : "separate_writes", run, {
    summary: `${run.length} ${isRead ? "independent reads" : "writes"} in ${sequentialCount(run)} round trips: ${callText(call)}${otherLinesText(run)}`,
    advice: batchAdvice(run),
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
    const finding = findingFrom("conflict_retries", retried, {
      summary: `${callText(firstOf(retried))} retried after ${retried.length === 1 ? "a conflict" : `${retried.length} conflicts`}`,
      advice: "use sum(), min() or max(), or spread the writes over more keys",
    });
    return { ...finding, savedMs: finding.durationMs };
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
      advice: "use a strong read after a write",
    });
    return { ...finding, savedMs: 0 };
  });
}

/** By default the fix leaves one of the round trips. */
function findingFrom(kind: FindingKind, calls: Calls, text: Pick<Finding, "summary" | "advice">): Finding {
  const first = firstOf(calls);
  const isLoop = kind === "sequential_reads" || kind === "sequential_writes";
  const { frames } = (isLoop ? calls.findLast((call) => call.frames.length > 1) : undefined) ?? first;
  const durationMs = busyMs(calls);
  const savedMs = durationMs - Math.min(...calls.map((call) => call.durationMs));
  return { kind, ...text, frames, count: calls.length, durationMs, savedMs };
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
