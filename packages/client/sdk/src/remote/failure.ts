// Classifies failures: whether to retry, whether a commit may have been applied, and which error the caller gets.
import { type ErrorCode, isTransient } from "@kvorum/base";
import { failedOutcome, type Outcome } from "@kvorum/kv";
import { changesData, nameOfOperation, type PendingOperation } from "./pending-operation.ts";

/** After these errors from a node, a commit may still be in the log; after any other it is not. */
const OUTCOME_UNKNOWN_CODES: ReadonlySet<ErrorCode> = new Set(["outcome_unknown", "internal"]);

/** These errors are specific to one datacenter, so another may succeed. */
const ELSEWHERE_CODES: ReadonlySet<ErrorCode> = new Set([
  "no_leader",
  "not_leader",
  "region_fenced",
  "replica_diverged",
  "unreachable",
  "shutting_down",
]);

export function isRetryable(code: ErrorCode): boolean {
  return isTransient(code);
}

export function leavesOutcomeUnknown(code: ErrorCode): boolean {
  return OUTCOME_UNKNOWN_CODES.has(code);
}

export function isWorthTryingElsewhere(code: ErrorCode): boolean {
  return ELSEWHERE_CODES.has(code);
}

/**
 * The outcome of an operation that is abandoned because of `why`. A write that may have been applied is always
 * `outcome_unknown`. A timeout is reported by its cause if the client knows it: `unreachable` while no datacenter
 * responds, `resource_exhausted` after rejections for overload until the end, and `region_fenced` after a fenced leader's.
 */
export function abandonedOutcome(
  pending: PendingOperation,
  why: {
    readonly code: "deadline_exceeded" | "closed";
    readonly text: string;
    readonly down: string;
    readonly isAnyLive: boolean;
  },
): Outcome {
  const tried = triedBy(pending, why.down);
  const message = `${nameOfOperation(pending.operation)} ${why.text}${tried === "" ? "" : `; tried ${tried}`}`;
  if (changesData(pending.operation) && (pending.outcomeUnknown || pending.session !== null)) {
    return failedOutcome("outcome_unknown", message);
  }
  if (why.code === "closed") {
    return failedOutcome("closed", message);
  }
  if (pending.session === null && pending.attempts?.lastCode === "resource_exhausted") {
    return failedOutcome("resource_exhausted", message);
  }
  if (pending.session === null && !why.isAnyLive) {
    return failedOutcome("unreachable", message);
  }
  return failedOutcome(pending.attempts?.wasFenced ? "region_fenced" : "deadline_exceeded", message);
}

function triedBy(pending: PendingOperation, down: string): string {
  const waiting = pending.session === null ? "" : `${pending.session.datacenter} (sent, no answer yet)`;
  return [pending.attempts?.toString() ?? "", waiting, down].filter((clause) => clause !== "").join(", ");
}
