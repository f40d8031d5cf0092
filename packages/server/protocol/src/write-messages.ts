// Converts the unary messages of an atomic write to and from a commit and its outcome.
import { createWallMs, KvorumError, plainBytes, type WallMs } from "@kvorum/base";
import { QUEUE_BACKOFF_MS_DEFAULT } from "@kvorum/keyspace";
import {
  type AtomicWrite,
  type Check,
  CLIENT_ID_BYTES,
  type CommitId,
  clientIdFromBytes,
  type Enqueue,
  hasTimes,
  type Mutation,
  type Operation,
  type Outcome,
  type SumBounds,
} from "@kvorum/kv";
import type {
  AtomicWriteRequest,
  AtomicWriteResponse,
  Check as CheckMessage,
  CommitId as CommitIdMessage,
  Enqueue as EnqueueMessage,
  Mutation as MutationMessage,
  SetMutation as SetMessage,
  SumMutation as SumMessage,
} from "./gen/kv.ts";
import { keyFromMessage } from "./key-message.ts";
import { databaseFromMessage, timeoutMsFromMessage } from "./request-fields.ts";
import type { MessageInit } from "./services.ts";
import { valueFromMessage } from "./value-message.ts";
import { versionstampFromMessage } from "./versionstamp-message.ts";

type CommitOperation = Extract<Operation, { readonly kind: "commit" }>;
type CommitOutcome = Extract<Outcome, { readonly kind: "committed" | "check_failed" }>;

/**
 * Converts a request to a commit.
 * @param now the base time for its durations
 * @throws KvorumError invalid_argument
 */
export function operationFromAtomicWrite(request: AtomicWriteRequest, now: WallMs): CommitOperation {
  const { enqueues } = request;
  const write: AtomicWrite = {
    commitId: request.commitId === null ? null : commitIdFromMessage(request.commitId),
    checks: request.checks.map(checkFromMessage),
    mutations: request.mutations.map((mutation, i) => mutationFromMessage(mutation, `mutations[${i}]`, now)),
    ...(enqueues.length === 0
      ? {}
      : { enqueues: enqueues.map((enqueue, i) => enqueueFromMessage(enqueue, `enqueues[${i}]`, now)) }),
    ...databaseFromMessage(request),
  };
  const commit = { kind: "commit", write, timeoutMs: timeoutMsFromMessage(request) } as const;
  const hasAbsoluteTime =
    enqueues.some(({ deliverAtMs }) => deliverAtMs !== undefined) ||
    request.mutations.some(({ set, setVersionstamped }) => (set ?? setVersionstamped)?.expireAtMs !== undefined);
  return hasTimes(write) && !hasAbsoluteTime ? { ...commit, timesFromMs: now } : commit;
}

export function atomicWriteToMessage(outcome: CommitOutcome): MessageInit<AtomicWriteResponse> {
  if (outcome.kind === "check_failed") {
    return { ok: false, failedChecks: [...outcome.failedChecks] };
  }
  return { ok: true, versionstamp: outcome.versionstamp, datacentersDurable: outcome.datacentersDurable };
}

function checkFromMessage({ key, versionstamp }: CheckMessage, index: number): Check {
  const field = `checks[${index}]`;
  return {
    key: keyFromMessage(key, `${field}.key`),
    versionstamp: versionstamp.length === 0 ? null : versionstampFromMessage(versionstamp, `${field}.versionstamp`),
  };
}

function mutationFromMessage(message: MutationMessage, field: string, now: WallMs): Mutation {
  const { set, setVersionstamped, sum, min, max } = message;
  if (set !== undefined && set !== null) {
    return { kind: "set", ...setFromMessage(set, `${field}.set`, now) };
  }
  if (message.delete !== undefined && message.delete !== null) {
    return { kind: "delete", key: keyFromMessage(message.delete.key, `${field}.delete.key`) };
  }
  if (sum !== undefined && sum !== null) {
    return { kind: "sum", ...operandFromMessage(sum, `${field}.sum`), ...boundsFromMessage(sum) };
  }
  if (min !== undefined && min !== null) {
    return { kind: "min", ...operandFromMessage(min, `${field}.min`) };
  }
  if (max !== undefined && max !== null) {
    return { kind: "max", ...operandFromMessage(max, `${field}.max`) };
  }
  if (setVersionstamped !== undefined && setVersionstamped !== null) {
    return { kind: "set_versionstamped", ...setFromMessage(setVersionstamped, `${field}.set_versionstamped`, now) };
  }
  throw new KvorumError("invalid_argument", `${field}: expected a mutation such as set or delete, found none`);
}

type SetFields = Omit<Extract<Mutation, { readonly kind: "set" }>, "kind">;

function setFromMessage(message: SetMessage, field: string, now: WallMs): SetFields {
  const { expireAtMs, expireInMs } = message;
  const value = valueFromMessage(message.value, `${field}.value`);
  const fields = { key: keyFromMessage(message.key, `${field}.key`), value };
  if (expireAtMs !== undefined) {
    return { ...fields, expireAtMs: momentFromMessage(expireAtMs, `${field}.expire_at_ms`) };
  }
  return expireInMs === undefined
    ? fields
    : { ...fields, expireAtMs: momentFromMessage(now + expireInMs, `${field}.expire_in_ms`) };
}

function operandFromMessage(
  message: Pick<SumMessage, "key" | "operand">,
  field: string,
): Pick<Extract<Mutation, { readonly kind: "sum" }>, "key" | "operand"> {
  const key = keyFromMessage(message.key, `${field}.key`);
  return { key, operand: valueFromMessage(message.operand, `${field}.operand`) };
}

function boundsFromMessage({ min, max, clamp }: SumMessage): { readonly bounds?: SumBounds } {
  const bounds = { min: boundFromMessage(min), max: boundFromMessage(max), clamp };
  return bounds.min === null && bounds.max === null ? {} : { bounds };
}

function boundFromMessage(bytes: Buffer): Uint8Array | null {
  return bytes.length === 0 ? null : plainBytes(bytes);
}

function enqueueFromMessage(message: EnqueueMessage, field: string, now: WallMs): Enqueue {
  const { deliverAtMs, delayMs } = message;
  return {
    payload: plainBytes(message.payload),
    deliverAtMs:
      deliverAtMs === undefined
        ? momentFromMessage(now + (delayMs ?? 0), `${field}.delay_ms`)
        : momentFromMessage(deliverAtMs, `${field}.deliver_at_ms`),
    keysIfUndelivered: message.keysIfUndelivered.map((key, i) =>
      keyFromMessage(key, `${field}.keys_if_undelivered[${i}]`),
    ),
    backoffMs: message.backoff?.pausesMs ?? QUEUE_BACKOFF_MS_DEFAULT,
  };
}

function momentFromMessage(moment: number, field: string): WallMs {
  if (!Number.isSafeInteger(moment)) {
    throw new KvorumError("invalid_argument", `${field}: expected a time in 0..2^53-1 ms since 1970, found ${moment}`);
  }
  return createWallMs(moment);
}

function commitIdFromMessage(message: CommitIdMessage): CommitId {
  const { clientId, sequence, finishedBelow } = message;
  if (clientId.length !== CLIENT_ID_BYTES) {
    const found = `found ${clientId.length}`;
    throw new KvorumError("invalid_argument", `commit_id.client_id: expected ${CLIENT_ID_BYTES} raw bytes, ${found}`);
  }
  if (!Number.isSafeInteger(sequence) || !(finishedBelow >= 1 && finishedBelow <= sequence)) {
    const found = `found sequence ${sequence}, finished_below ${finishedBelow}`;
    throw new KvorumError("invalid_argument", `commit_id: expected 1 <= finished_below <= sequence < 2^53, ${found}`);
  }
  return { clientId: clientIdFromBytes(clientId), sequence, finishedBelow };
}
