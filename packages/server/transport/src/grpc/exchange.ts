// Passes a unary call's operation and outcome through the caller's emulated link.

import { KvorumError } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import { encodeOperations } from "@kvorum/protocol";
import { FRAME_OVERHEAD_BYTES, SMALL_MESSAGE_BYTES } from "../limits.ts";
import { monotonicNowMs } from "../monotonic-clock.ts";
import type { OperationIntake } from "../operation-intake.ts";
import { outcomeBytes as contentBytesOf } from "../peer-codec/content-bytes.ts";
import { arrival, type Caller, departure } from "./caller.ts";

export async function exchange(intake: OperationIntake, caller: Caller, parse: () => Operation): Promise<Outcome> {
  const { outcome, arrivedAtMs } = await outcomeOf(intake, caller, parse);
  await departure(caller.link, outcomeBytes(outcome), monotonicNowMs() - arrivedAtMs);
  return outcome;
}

/**
 * Returns the operation once it has crossed the link. A malformed request is also rejected only then.
 * @throws KvorumError the errors of `parse`
 */
export async function receive<Received extends Operation>(caller: Caller, parse: () => Received): Promise<Received> {
  const request = attempt(parse);
  await arrival(caller.link, request.ok ? operationBytes(request.value) : SMALL_MESSAGE_BYTES);
  if (!request.ok) {
    throw request.error;
  }
  return request.value;
}

export function submit(intake: OperationIntake, { context, trace }: Caller, asked: Operation): Promise<Outcome> {
  const operation = trace === undefined ? asked : { ...asked, trace };
  return new Promise((resolve) => intake.submit(operation, context, resolve));
}

/** An outcome's size on the link. It is not encoded for this, since a copy of every large response raises the peak memory. */
export function outcomeBytes(outcome: Outcome): number {
  return contentBytesOf({ outcome }) + SMALL_MESSAGE_BYTES;
}

export function errorFromOutcome(outcome: Outcome): KvorumError {
  if (outcome.kind === "failed") {
    const details = outcome.leader === null ? {} : { leader: outcome.leader };
    return new KvorumError(outcome.code, outcome.message, { details });
  }
  return new KvorumError("invariant_broken", `the gateway answered with an outcome of another kind: ${outcome.kind}`);
}

interface Exchanged {
  readonly outcome: Outcome;
  /** When the request arrived over the emulated link. */
  readonly arrivedAtMs: number;
}

async function outcomeOf(intake: OperationIntake, caller: Caller, parse: () => Operation): Promise<Exchanged> {
  let arrivedAtMs = monotonicNowMs();
  try {
    const operation = await receive(caller, parse);
    arrivedAtMs = monotonicNowMs();
    return { outcome: await submit(intake, caller, withinDeadline(operation, caller)), arrivedAtMs };
  } catch (error) {
    const { code, message } = KvorumError.from(error);
    return { outcome: { kind: "failed", code, message, leader: null }, arrivedAtMs };
  }
}

/**
 * Limits the operation's timeout to the caller's deadline. A queue take then returns empty before the caller times out, and a write is
 * not proposed after the deadline.
 */
function withinDeadline(operation: Operation, { deadlineAtMs }: Caller): Operation {
  const remainingMs = Math.max(0, deadlineAtMs - Date.now());
  return remainingMs < operation.timeoutMs ? { ...operation, timeoutMs: remainingMs } : operation;
}

function attempt<Parsed>(
  parse: () => Parsed,
): { readonly ok: true; readonly value: Parsed } | { readonly ok: false; readonly error: unknown } {
  try {
    return { ok: true, value: parse() };
  } catch (error) {
    return { ok: false, error };
  }
}

function operationBytes(operation: Operation): number {
  return encodeOperations([{ requestId: 0, operation }]).length + FRAME_OVERHEAD_BYTES;
}
