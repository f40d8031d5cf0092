// Classifies failures: what they say about a datacenter, whether a commit may have been applied, and which error the caller gets.
import type { ErrorCode } from "@kvorum/base";
import { failedOutcome, type Outcome } from "@kvorum/kv";
import { ATTEMPT_MS_MIN } from "../limits.ts";
import { changesData, nameOfOperation, type PendingOperation } from "./pending-operation.ts";
import type { Route } from "./routing-table.ts";

/** After these errors from a node, a commit may still be in the log; after any other it is not. */
const OUTCOME_UNKNOWN_CODES: ReadonlySet<ErrorCode> = new Set(["outcome_unknown", "internal"]);

/** What a node's transient error shows to have failed; `none` if another datacenter would do no better. */
export function diagnose(
  code: ErrorCode,
  route: Route,
  waitedMs: number,
): "node" | "leader_path" | "inconclusive" | "none" {
  if (code === "resource_exhausted" || code === "change_in_flight") {
    return "none";
  }
  // The caller's timeout may simply be too short for a working path.
  if ((code === "deadline_exceeded" || code === "outcome_unknown") && waitedMs < ATTEMPT_MS_MIN) {
    return "inconclusive";
  }
  // A diverged replica is at fault on any route, and a local read involves no other node.
  if (code === "replica_diverged" || route === "local") {
    return "node";
  }
  // The node could have served a recent read itself, so its refusal counts against it. Any other error may come from the leader.
  const isRefusal = code === "shutting_down" || code === "unreachable";
  return route === "recent" && isRefusal ? "node" : "leader_path";
}

export function leavesOutcomeUnknown(code: ErrorCode): boolean {
  return OUTCOME_UNKNOWN_CODES.has(code);
}

export function mayBeApplied(pending: PendingOperation): boolean {
  return changesData(pending.operation) && (pending.outcomeUnknown || pending.session !== null);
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
    readonly passedOver: string;
    readonly isAnyLive: boolean;
  },
): Outcome {
  const tried = triedBy(pending);
  const message = [
    `${nameOfOperation(pending.operation)} ${why.text}`,
    ...(tried === "" ? [] : [`tried ${tried}`]),
    ...(why.passedOver === "" ? [] : [`passed over ${why.passedOver}`]),
  ].join("; ");
  if (mayBeApplied(pending)) {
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

function triedBy(pending: PendingOperation): string {
  const waiting = pending.session === null ? "" : `${pending.session.datacenter} (sent, no answer yet)`;
  return [pending.attempts?.toString() ?? "", waiting].filter((clause) => clause !== "").join(", ");
}
