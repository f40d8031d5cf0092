// The rows of the table `queue`, prefixed by database number, so that a dropped database's rows form one range:
//
//   number · 01 · message id         -> the message as it was enqueued (enqueue-codec.ts), never rewritten
//   number · 02 · message id         -> its status
//   number · 03 · f64 due · id       -> empty: an index of waiting messages by due time
//
// A status is u8 version (1) · u32 deliveries · u16 failed attempts · u16 expired leases · u8 state · f64 time.
// That of an isolated message has version 2.
import { ByteReader, ByteWriter, successorOf, type WallMs } from "@kvorum/base";
import { readTimestamp, writeTimestamp } from "../codec/command-fields.ts";
import { ENQUEUE_BYTES_MIN, readEnqueue, writeEnqueue } from "../codec/enqueue-codec.ts";
import type { Enqueue } from "../operations/command.ts";
import { type MessageId, readMessageId, writeMessageId } from "./message-id.ts";
import type { StateReader, StateWriter } from "./state-access.ts";

/** The delivery status of a pending message. */
export interface MessageStatus {
  /** How many times it has been delivered. */
  readonly deliveries: number;
  readonly failures: number;
  /** Deliveries whose lease expired without counting as a failed attempt. */
  readonly expiredLeases: number;
  /** Only a sweep of cluster version 7 sets this (apply/queue.ts). */
  readonly isIsolated: boolean;
  readonly state:
    | { readonly kind: "waiting"; readonly dueAtMs: WallMs }
    /** Invariant: a timer exists at `untilMs`. Confirmed: a listener has acknowledged receipt. */
    | { readonly kind: "leased"; readonly untilMs: WallMs; readonly isConfirmed: boolean };
}

/** A message and its status, and an index row while it waits. */
export const ROWS_PER_MESSAGE = { waiting: 3, leased: 2 } as const;

const STATUS_VERSION = 1;
const ISOLATED_STATUS_VERSION = 2;
const STATUS_BYTES = 18;
const STATE_WAITING = 0;
const STATE_LEASED = 1;
const STATE_CONFIRMED = 2;
const PART_MESSAGE = 1;
const PART_STATUS = 2;
const PART_WAITING = 3;
const KEY_BYTES_MAX = 25;
const NOTHING = new Uint8Array(0);

export function putMessage(writer: StateWriter, databaseNumber: number, id: MessageId, message: Enqueue): void {
  const row = new ByteWriter(ENQUEUE_BYTES_MIN + message.payload.length);
  writeEnqueue(row, message);
  writer.put("queue", rowKey(databaseNumber, PART_MESSAGE, id), row.take());
}

/** Payload and keys are views into the reader's bytes. Undefined if the message is finished or never existed. */
export function findMessage(reader: StateReader, databaseNumber: number, id: MessageId): Enqueue | undefined {
  const row = reader.get("queue", rowKey(databaseNumber, PART_MESSAGE, id));
  return row === undefined ? undefined : readEnqueue(openRow(row));
}

export function removeMessage(writer: StateWriter, databaseNumber: number, id: MessageId): void {
  writer.remove("queue", rowKey(databaseNumber, PART_MESSAGE, id));
  writer.remove("queue", rowKey(databaseNumber, PART_STATUS, id));
}

export function putStatus(writer: StateWriter, databaseNumber: number, id: MessageId, status: MessageStatus): void {
  writer.put("queue", rowKey(databaseNumber, PART_STATUS, id), encodeStatus(status));
}

export function findStatus(reader: StateReader, databaseNumber: number, id: MessageId): MessageStatus | undefined {
  const row = reader.get("queue", rowKey(databaseNumber, PART_STATUS, id));
  return row === undefined ? undefined : decodeStatus(row);
}

export function putWaiting(writer: StateWriter, databaseNumber: number, id: MessageId, dueAtMs: WallMs): void {
  writer.put("queue", waitingKey(databaseNumber, dueAtMs, id), NOTHING);
}

export function removeWaiting(writer: StateWriter, databaseNumber: number, id: MessageId, dueAtMs: WallMs): void {
  writer.remove("queue", waitingKey(databaseNumber, dueAtMs, id));
}

/** The first waiting messages, ordered by due time. */
export function waitingMessages(
  reader: StateReader,
  databaseNumber: number,
  limit: number,
): readonly { readonly dueAtMs: WallMs; readonly id: MessageId }[] {
  const bounds = { start: partKey(databaseNumber, PART_WAITING), end: partKey(databaseNumber, PART_WAITING + 1) };
  return reader.range("queue", { ...bounds, limit, reverse: false }).map(([key]) => {
    const row = openRow(key);
    row.raw(bounds.start.length);
    return { dueAtMs: readTimestamp(row), id: readMessageId(row) };
  });
}

/** Statuses in enqueue order, after the message `after` or from the first. */
export function statusesAfter(
  reader: StateReader,
  databaseNumber: number,
  after: MessageId | undefined,
  limit: number,
): readonly { readonly id: MessageId; readonly status: MessageStatus }[] {
  const start =
    after === undefined
      ? partKey(databaseNumber, PART_STATUS)
      : successorOf(rowKey(databaseNumber, PART_STATUS, after));
  const rows = reader.range("queue", { start, end: partKey(databaseNumber, PART_STATUS + 1), limit, reverse: false });
  return rows.flatMap(([key, row]) => findStatusInRow(key, row) ?? []);
}

/** Decodes a status row of the queue, with its message id; undefined for any other kind of row. */
export function findStatusInRow(
  key: Uint8Array,
  row: Uint8Array,
): { readonly id: MessageId; readonly status: MessageStatus } | undefined {
  const reader = openRow(key);
  reader.uint32();
  return reader.uint8() === PART_STATUS ? { id: readMessageId(reader), status: decodeStatus(row) } : undefined;
}

function encodeStatus({ deliveries, failures, expiredLeases, isIsolated, state }: MessageStatus): Uint8Array {
  const writer = new ByteWriter(STATUS_BYTES);
  writer.uint8(isIsolated ? ISOLATED_STATUS_VERSION : STATUS_VERSION);
  writer.uint32(deliveries);
  writer.uint16(failures);
  writer.uint16(expiredLeases);
  if (state.kind === "waiting") {
    writer.uint8(STATE_WAITING);
    writeTimestamp(writer, state.dueAtMs);
  } else {
    writer.uint8(state.isConfirmed ? STATE_CONFIRMED : STATE_LEASED);
    writeTimestamp(writer, state.untilMs);
  }
  return writer.take();
}

function decodeStatus(row: Uint8Array): MessageStatus {
  const reader = openRow(row);
  const version = reader.uint8();
  const isIsolated = version === ISOLATED_STATUS_VERSION;
  if (version !== STATUS_VERSION && !isIsolated) {
    reader.fail(`version ${version}, known are ${STATUS_VERSION} and ${ISOLATED_STATUS_VERSION}`);
  }
  const counts = {
    deliveries: reader.uint32(),
    failures: reader.uint16(),
    expiredLeases: reader.uint16(),
    isIsolated,
  };
  const code = reader.uint8();
  const atMs = readTimestamp(reader);
  reader.end();
  if (code > STATE_CONFIRMED) {
    reader.fail(`a state of ${code}`);
  }
  return code === STATE_WAITING
    ? { ...counts, state: { kind: "waiting", dueAtMs: atMs } }
    : { ...counts, state: { kind: "leased", untilMs: atMs, isConfirmed: code === STATE_CONFIRMED } };
}

function rowKey(databaseNumber: number, part: number, id: MessageId): Uint8Array {
  const writer = new ByteWriter(KEY_BYTES_MAX);
  writer.uint32(databaseNumber);
  writer.uint8(part);
  writeMessageId(writer, id);
  return writer.take();
}

function waitingKey(databaseNumber: number, dueAtMs: WallMs, id: MessageId): Uint8Array {
  const writer = new ByteWriter(KEY_BYTES_MAX);
  writer.uint32(databaseNumber);
  writer.uint8(PART_WAITING);
  writeTimestamp(writer, dueAtMs);
  writeMessageId(writer, id);
  return writer.take();
}

function partKey(databaseNumber: number, part: number): Uint8Array {
  const writer = new ByteWriter(KEY_BYTES_MAX);
  writer.uint32(databaseNumber);
  writer.uint8(part);
  return writer.take();
}

function openRow(bytes: Uint8Array): ByteReader {
  return new ByteReader(bytes, { what: "row of a queue", code: "data_corrupt" });
}
