// Reconciles a running cluster with the operator's goal: polls every node, takes the next step, and repeats. Steps may
// be retried and the leader may change in between; stopping midway leaves a working cluster.

import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { ControlRequest, Move } from "@kvorum/replica";
import type { ClusterNodeStatus, Run } from "../cluster.ts";
import { MOVE_POLL_BACKOFF_SHARE, MOVE_POLL_INTERVAL_MS_MAX, MOVE_TIMEOUT_MS } from "../limits.ts";
import { ofOneHistory } from "./histories.ts";
import type { Operator } from "./operator.ts";

/** Poll interval during a region move: well below the write pause being measured. */
const MOVE_POLL_INTERVAL_MS = 30;

/** The next step; includes the moves of @kvorum/replica. */
export type NextStep = Exclude<Move, { readonly kind: "done" }> | { readonly kind: "done" };

/** Transient errors: another step is still in flight, or the leader has changed. */
const PASSING = ["not_leader", "no_leader", "change_in_flight", "unreachable", "deadline_exceeded", "region_fenced"];

/**
 * Returns when there is nothing left to do.
 * @param next derives the next step from the statuses of the reachable nodes
 * @throws KvorumError unreachable — the goal cannot be reached; the message says why
 * @throws KvorumError deadline_exceeded — not within two minutes; the message says what it was waiting for
 */
export async function reconcile(
  operator: Operator,
  next: (statuses: readonly ClusterNodeStatus[]) => NextStep,
  { signal, onProgress }: Run,
): Promise<void> {
  const { clock } = operator;
  const giveUpAtMs = clock.nowMs() + MOVE_TIMEOUT_MS;
  let last = "nothing was started";
  const seen = new Set<string>();
  let progressAtMs = clock.nowMs();
  while (clock.nowMs() < giveUpAtMs) {
    signal.throwIfAborted();
    const move = next(ofOneHistory(await operator.statuses()));
    switch (move.kind) {
      case "done":
        return;
      case "impossible":
        throw new KvorumError("unreachable", move.why);
      case "wait":
        last = move.why;
        onProgress(last);
        break;
      case "ask":
        last = describe(move.request, move.datacenter);
        onProgress(last);
        await askWithRetries(operator, move.datacenter, move.request);
    }
    const nowMs = clock.nowMs();
    progressAtMs = seen.has(last) ? progressAtMs : nowMs;
    seen.add(last);
    const intervalMs = Math.max(MOVE_POLL_INTERVAL_MS, MOVE_POLL_BACKOFF_SHARE * (nowMs - progressAtMs));
    await clock.sleepUntil(nowMs + Math.min(intervalMs, MOVE_POLL_INTERVAL_MS_MAX), signal);
  }
  throw new KvorumError("deadline_exceeded", `not done within ${MOVE_TIMEOUT_MS} ms; the last step was: ${last}`);
}

async function askWithRetries(operator: Operator, datacenter: DatacenterId, request: ControlRequest): Promise<void> {
  try {
    await operator.ask(datacenter, request);
  } catch (error) {
    if (!PASSING.includes(KvorumError.from(error).code)) {
      throw error;
    }
  }
}

function describe(request: ControlRequest, datacenter: DatacenterId): string {
  switch (request.kind) {
    case "change_configuration":
      return `asking ${datacenter} for the voters ${request.voters.join(", ")} and the learners ${request.learners.join(", ") || "none"}`;
    case "transfer_leadership":
      return `${datacenter} transfers leadership to ${request.to}`;
    case "begin_epoch":
      return `${datacenter} begins an epoch`;
    case "fence":
      return `${datacenter} leaves its epoch`;
    case "add_member":
      return `${datacenter} adds the member ${request.datacenter}`;
  }
}
