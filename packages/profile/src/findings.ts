// Finds the avoidable round trips and the stale reads among the calls of one request.
import { mustExist } from "@kvorum/base";
import { READ_ENTRIES_MAX } from "@kvorum/keyspace";
import { LOOP_CALLS_MIN } from "./limits.ts";
import type { Finding, FindingKind, ProfiledCall } from "./profile.ts";
import { RoundTripCounter } from "./round-trip-counter.ts";

type Calls = readonly ProfiledCall[];

/** The slowest first. @param calls in the order in which they began */
export function findingsOf(calls: Calls): readonly Finding[] {
  const findings = [...loops(calls), ...batchedLists(calls), ...conflictRetries(calls), ...missedWrites(calls)];
  return findings.sort((a, b) => b.durationMs - a.durationMs);
}

function loops(calls: Calls): readonly Finding[] {
  const firstBatches = groupsOf(calls, ({ callId }) => callId).map(firstOf);
  const hasConflict = calls.some(({ outcome }) => outcome === "check_failed");
  // A retry loop repeats the same keys, and has a finding of its own.
  const isRetryLoop = (group: Calls): boolean =>
    hasConflict && new Set(group.map(({ key }) => key)).size < LOOP_CALLS_MIN;
  const succeeded = firstBatches.filter(({ outcome, method }) => outcome === "ok" && method !== "watch");
  return groupsOf(succeeded, lineOf)
    .flatMap(splitByCaller)
    .filter((group) => sequentialCount(group) >= LOOP_CALLS_MIN && !isRetryLoop(group))
    .map((group) => {
      const call = firstOf(group);
      const kind = call.consistency === null ? "sequential_writes" : "sequential_reads";
      return findingFrom(kind, group, { summary: `${group.length} × ${callText(call)}`, advice: loopAdvice(call) });
    });
}

/** After a loop's first await, the stack no longer shows callers that do not await it: its first call may have another caller. */
function splitByCaller(calls: Calls): readonly Calls[] {
  const groups = groupsOf(calls, ({ frames }) => frames[1]);
  const [first = [], second = [], ...others] = groups;
  return first.length === 1 && second.length > 1 ? [[...first, ...second], ...others] : groups;
}

function loopAdvice({ method, consistency }: ProfiledCall): string {
  if (consistency === null) {
    return "use one atomic(), or Promise.all";
  }
  return `use ${method === "get" ? "getMany" : "Promise.all"}${eventualAdvice(consistency)}`;
}

function eventualAdvice(consistency: string | null): string {
  return consistency === "strong" ? ", or an eventual read" : "";
}

function batchedLists(calls: Calls): readonly Finding[] {
  const lists = calls.filter(({ method }) => method === "list");
  return groupsOf(lists, ({ callId }) => callId)
    .filter((batches) => batches.length > 1)
    .map((batches) => {
      const call = firstOf(batches);
      return findingFrom("list_batches", batches, {
        summary: `${callText(call)} in ${batches.length} batches`,
        advice: `use a limit${call.entries < READ_ENTRIES_MAX ? " or a larger batchSize" : ""}${eventualAdvice(call.consistency)}`,
      });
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
      advice: "use sum(), min() or max(), or spread the writes over more keys",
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
    return findingFrom("missed_own_write", group, {
      summary: `${callText(call)} missed the write at ${line} in ${region}`,
      advice: "use a strong read after a write",
    });
  });
}

function findingFrom(kind: FindingKind, calls: Calls, text: Pick<Finding, "summary" | "advice">): Finding {
  const { frames } = calls.findLast((call) => call.frames.length > 1) ?? firstOf(calls);
  let durationMs = 0;
  let coveredToMs = Number.NEGATIVE_INFINITY;
  for (const call of calls) {
    durationMs += Math.max(0, endMs(call) - Math.max(coveredToMs, call.offsetMs));
    coveredToMs = Math.max(coveredToMs, endMs(call));
  }
  return { kind, ...text, frames, count: calls.length, durationMs };
}

function sequentialCount(calls: Calls): number {
  const counter = new RoundTripCounter();
  for (const { offsetMs, durationMs } of calls.toSorted((a, b) => endMs(a) - endMs(b))) {
    counter.add({ startedAtMs: offsetMs, durationMs });
  }
  return counter.count;
}

function endMs({ offsetMs, durationMs }: ProfiledCall): number {
  return offsetMs + durationMs;
}

function lineOf({ frames, method, consistency }: ProfiledCall): string {
  return `${frames[0]} ${method} ${consistency}`;
}

function callText({ method, keyPattern, consistency }: ProfiledCall): string {
  return [method, keyPattern, consistency].filter(Boolean).join(" ");
}

function groupsOf(calls: Calls, keyOf: (call: ProfiledCall) => unknown): readonly Calls[] {
  return [...Map.groupBy(calls, keyOf).values()];
}

function firstOf(calls: Calls): ProfiledCall {
  return mustExist(calls[0], "the first call of a group");
}
