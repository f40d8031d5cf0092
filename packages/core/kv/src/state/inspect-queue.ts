// Read-only views of the queues. No counter is stored, since a new row would change the state digest that replicas of different
// releases compare. Lengths are derived from the rows of queue-rows.ts.
import { createWallMs, mustExist } from "@kvorum/base";
import { QUEUE_COUNT_TIMERS_MAX, QUEUE_INSPECT_BYTES_MAX, QUEUE_LEASE_MS, QUEUE_SCAN_BATCH_ROWS } from "../limits.ts";
import { readAppliedState } from "./applied-state.ts";
import { findDatabaseNumber } from "./list-databases.ts";
import type { MessageId } from "./message-id.ts";
import {
  findMessage,
  findStatus,
  type MessageStatus,
  ROWS_PER_MESSAGE,
  statusesAfter,
  waitingMessages,
} from "./queue-rows.ts";
import type { StateReader } from "./state-access.ts";
import { dueTimers } from "./timers.ts";

/** `ready`: due, and no listener has taken it. `delayed`: by its `delay`, a backoff or the pause after an expired lease. `inFlight`: leased to a listener. */
export type MessageState = "ready" | "delayed" | "inFlight";

export interface PendingMessage extends MessageId {
  readonly state: MessageState;
  /** When it is or was due; in flight, when its lease expires. */
  readonly dueAtMs: number;
  readonly deliveries: number;
  readonly expiredLeases: number;
  /** Including the attempt in flight. */
  readonly attemptsLeft: number;
  /** A V8 value. */
  readonly payload: Uint8Array;
}

export interface QueueContents {
  readonly counts: Readonly<Record<MessageState, number>>;
  /** The head of the queue: messages in flight, then the others in delivery order. */
  readonly messages: readonly PendingMessage[];
}

interface QueueScan {
  readonly database: string;
  readonly messagesMax: number;
  readonly nowMs: number;
}

/** Counts one database's messages and reads the first ones. Yields between batches, so that the caller can let other work run. */
export function* scanQueue(
  snapshot: { read<T>(work: (reader: StateReader) => T): T },
  { database, messagesMax, nowMs }: QueueScan,
): Generator<void, QueueContents> {
  const counts = { ready: 0, delayed: 0, inFlight: 0 };
  const number = snapshot.read((reader) => findDatabaseNumber(reader, database));
  if (number === undefined) {
    return { counts, messages: [] };
  }
  const inFlight: MessageId[] = [];
  let last: MessageId | undefined;
  do {
    const batch = snapshot.read((reader) => statusesAfter(reader, number, last, QUEUE_SCAN_BATCH_ROWS));
    for (const { id, status } of batch) {
      const { state } = stateOf(status, nowMs);
      counts[state] += 1;
      if (state === "inFlight" && inFlight.length < messagesMax) {
        inFlight.push(id);
      }
    }
    last = batch[QUEUE_SCAN_BATCH_ROWS - 1]?.id;
    yield;
  } while (last !== undefined);
  return snapshot.read((reader) => {
    const waiting = waitingMessages(reader, number, messagesMax - inFlight.length).map(({ id }) => id);
    return { counts, messages: readMessages(reader, number, [...inFlight, ...waiting], nowMs) };
  });
}

/**
 * Counts the messages of all databases without reading them. Each one in flight has a timer within the next QUEUE_LEASE_MS, and
 * the remaining rows belong to waiting ones. Approximate while a dropped database is swept, and beyond QUEUE_COUNT_TIMERS_MAX.
 * @param queueRows the size of the table `queue`
 */
export function countMessages(reader: StateReader, queueRows: number): { waiting: number; inFlight: number } {
  const horizonMs = createWallMs(readAppliedState(reader).leaderTimeMs + QUEUE_LEASE_MS);
  const timers = queueRows === 0 ? [] : dueTimers(reader, horizonMs, QUEUE_COUNT_TIMERS_MAX);
  const inFlight = timers.filter(({ kind }) => kind === "lease").length;
  const waitingRows = Math.max(0, queueRows - inFlight * ROWS_PER_MESSAGE.leased);
  return { waiting: Math.round(waitingRows / ROWS_PER_MESSAGE.waiting), inFlight };
}

function readMessages(
  reader: StateReader,
  databaseNumber: number,
  ids: readonly MessageId[],
  nowMs: number,
): PendingMessage[] {
  const messages: PendingMessage[] = [];
  let bytes = 0;
  for (const id of ids) {
    const { payload, backoffMs } = mustExist(findMessage(reader, databaseNumber, id), "a pending message");
    const status = mustExist(findStatus(reader, databaseNumber, id), "the status of a pending message");
    bytes += payload.length;
    if (bytes > QUEUE_INSPECT_BYTES_MAX) {
      break;
    }
    const attemptsLeft = backoffMs.length + 1 - status.failures;
    const { deliveries, expiredLeases } = status;
    messages.push({ ...id, ...stateOf(status, nowMs), deliveries, expiredLeases, attemptsLeft, payload });
  }
  return messages;
}

function stateOf({ state }: MessageStatus, nowMs: number): Pick<PendingMessage, "state" | "dueAtMs"> {
  return state.kind === "leased"
    ? { state: "inFlight", dueAtMs: state.untilMs }
    : { state: state.dueAtMs <= nowMs ? "ready" : "delayed", dueAtMs: state.dueAtMs };
}
