// The packed form of operations, sent by clients in SessionFrame.packed and on the forward lane.
//
// Frame: u8 version (2) · u8 kind (1 operations) · items until the end. An item: varint request id · operation.
// Operation: u8 kind, plus 128 if a database name (string) follows · varint timeoutMs · the kind's fields. A read
//     or watch adds 64 to its kind if audit metadata follows (audit-metadata-codec.ts).
// Kind: 1 commit: bytes command (the encoding of @kvorum/kv, which includes the database)
//     | 2..5 read: its consistency level (consistency-codec.ts) · the level's parameters · varint count · ranges
//     | 6 watch: u8 level · its parameters · varint count · keys · varint count of `seen` plus 1, 0: unknown · stamps
//     | 7 queue: step (queue-codec.ts) | 8 list_databases: nothing | 9 drop_database: nothing.
// Range: u8 flags (1 reverse, 2 single key) · bytes start · bytes end unless single · varint limit.
// Stamp: u8 0 absent, 1 · versionstamp.
// A single key, as in most reads, is the range [key, key 00), whose end is omitted. So is the default database's name.
//
// The frame's `traces`, which earlier releases ignore: for each traced operation, varint request id · string
// traceparent. Likewise its `options`: varint request id · those of operation-options.ts. Likewise its `resends`: varint
// request id · versionstamp `firstSentAfter`.
import { ByteReader, ByteWriter, joinParts, KvorumError, mustExist, PartsWriter, times } from "@kvorum/base";
import {
  isSingleKeyRange,
  singleKeyRange,
  VERSIONSTAMP_BYTES,
  type Versionstamp,
  versionstampFromBytes,
} from "@kvorum/keyspace";
import {
  type AtomicWrite,
  decodeCommand,
  deferWriteCommand,
  findTraceContext,
  type Operation,
  type ReadRange,
  traceparentOf,
} from "@kvorum/kv";
import { readAuditMetadata, writeAuditMetadata } from "./audit-metadata-codec.ts";
import { levelOfConsistency, readConsistency, writeConsistency } from "./consistency-codec.ts";
import type { OutgoingFrame } from "./frame-codec.ts";
import { findOptions, readOptions, writeOptions } from "./operation-options.ts";
import { readQueueStep, writeQueueStep } from "./queue-codec.ts";

/** An operation and its request id, which the sender chooses and is unique on its stream. */
export interface OperationItem {
  readonly requestId: number;
  readonly operation: Operation;
}

type CountedFrame = OutgoingFrame & { readonly operationCount: number };

const FRAME_VERSION = 2;
const FRAME_KIND_OPERATIONS = 1;
const COMMIT = 1;
const WATCH = 6;
const QUEUE = 7;
const LIST_DATABASES = 8;
const DROP_DATABASE = 9;
const DATABASE_FLAG = 0x80;
const AUDIT_FLAG = 0x40;
const RANGE_REVERSE = 1;
const RANGE_SINGLE_KEY = 2;
/** Flags, an empty key, a limit. */
const RANGE_BYTES_MIN = 3;
const READER_OPTIONS = { what: "session frame of operations", code: "invalid_argument" } as const;

export function encodeOperations(items: readonly OperationItem[]): Uint8Array {
  return mustExist(packOperations(items, Number.POSITIVE_INFINITY)[0], "the frame");
}

/** Packs the items in order into at least one frame. A new frame starts once one exceeds `frameBytes`. */
export function packOperations(items: readonly OperationItem[], frameBytes: number): readonly Uint8Array[] {
  return packSessionFrames(items, frameBytes).map(({ packed }) => joinParts(packed));
}

/** Packs operations into frames, each with the traces of its operations. */
export function packSessionFrames(items: readonly OperationItem[], frameBytes: number): readonly CountedFrame[] {
  const frames: CountedFrame[] = [];
  let operationCount = 0;
  const writer = new PartsWriter();
  let traces: ByteWriter | undefined;
  let options: ByteWriter | undefined;
  let resends: ByteWriter | undefined;
  const takeFrame = (): void => {
    frames.push({
      packed: writer.takeParts(),
      operationCount,
      ...(traces && { traces: traces.take() }),
      ...(options && { options: options.take() }),
      ...(resends && { resends: resends.take() }),
    });
    [traces, options, resends, operationCount] = [undefined, undefined, undefined, 0];
  };
  writeFrameHeader(writer);
  for (const { requestId, operation } of items) {
    if (writer.length + (traces?.length ?? 0) + (options?.length ?? 0) + (resends?.length ?? 0) > frameBytes) {
      takeFrame();
      writeFrameHeader(writer);
    }
    operationCount++;
    writer.varint(requestId);
    writeOperation(writer, operation);
    if (operation.trace !== undefined) {
      traces ??= new ByteWriter();
      traces.varint(requestId);
      traces.string(traceparentOf(operation.trace));
    }
    const own = findOptions(operation);
    if (own !== undefined) {
      options ??= new ByteWriter();
      options.varint(requestId);
      writeOptions(options, own);
    }
    if (operation.kind === "commit" && operation.firstSentAfter !== undefined) {
      resends ??= new ByteWriter();
      resends.varint(requestId);
      resends.raw(operation.firstSentAfter);
    }
  }
  takeFrame();
  return frames;
}

/**
 * The operations of a frame. Their byte strings are views into `frame`.
 * @throws KvorumError invalid_argument — another version or kind, or malformed
 */
export function decodeOperations(
  frame: Uint8Array,
  traces?: Uint8Array,
  options?: Uint8Array,
  resends?: Uint8Array,
): readonly OperationItem[] {
  const reader = new ByteReader(frame, READER_OPTIONS);
  const version = reader.uint8();
  const kind = reader.uint8();
  if (version !== FRAME_VERSION || kind !== FRAME_KIND_OPERATIONS) {
    reader.fail(`version ${version} kind ${kind}, expected ${FRAME_VERSION} and ${FRAME_KIND_OPERATIONS}`);
  }
  const items: OperationItem[] = [];
  while (reader.remaining > 0) {
    const requestId = reader.varint();
    items.push({ requestId, operation: readOperation(reader) });
  }
  const traced = traces === undefined ? items : withTraces(items, traces);
  const marked = resends === undefined ? traced : withFields(traced, resends, readResendMark);
  return options === undefined ? marked : withFields(marked, options, readOptions);
}

/** The timeout is encoded in whole ms, rounded up. */
export function writeOperation(writer: ByteWriter, operation: Operation): void {
  switch (operation.kind) {
    case "commit": {
      const command = operation.command ?? deferWriteCommand(operation.write);
      writeStart(writer, COMMIT, operation.timeoutMs, "");
      writer.varint(command.length);
      writer.source(command);
      return;
    }
    case "read":
      writeRead(writer, operation);
      return;
    case "watch":
      writeWatch(writer, operation);
      return;
    case "queue":
      writeStart(writer, QUEUE, operation.timeoutMs, operation.database);
      writeQueueStep(writer, operation.step);
      return;
    case "list_databases":
      writeStart(writer, LIST_DATABASES, operation.timeoutMs, "");
      return;
    case "drop_database":
      writeStart(writer, DROP_DATABASE, operation.timeoutMs, operation.database);
      return;
  }
}

/** @throws KvorumError with the reader's code — malformed input, or a command that only a replica may submit */
export function readOperation(reader: ByteReader): Operation {
  const kind = reader.uint8();
  if (kind < DATABASE_FLAG) {
    return readUnnamed(reader, kind);
  }
  const database = reader.string();
  const operation = readUnnamed(reader, kind - DATABASE_FLAG);
  if (operation.kind === "commit" || operation.kind === "list_databases") {
    return reader.fail(`an operation of kind ${operation.kind} that names a database`);
  }
  return { ...operation, database };
}

/** Reads the fields after the kind and the optional database name, as an operation on the default database. */
function readUnnamed(reader: ByteReader, kind: number): Operation {
  const timeoutMs = reader.varint();
  switch (kind) {
    case COMMIT: {
      const { write, command } = readWrite(reader);
      return { kind: "commit", write, command, timeoutMs };
    }
    case WATCH:
      return { kind: "watch", ...readWatch(reader), timeoutMs };
    case WATCH | AUDIT_FLAG:
      return { kind: "watch", ...readWatch(reader), timeoutMs, audit: readAuditMetadata(reader) };
    case QUEUE:
      return { kind: "queue", step: readQueueStep(reader), timeoutMs };
    case LIST_DATABASES:
      return { kind: "list_databases", timeoutMs };
    case DROP_DATABASE:
      return { kind: "drop_database", database: "", timeoutMs };
    default: {
      const isAudited = kind >= AUDIT_FLAG;
      const consistency = readConsistency(reader, isAudited ? kind - AUDIT_FLAG : kind);
      const ranges = times(reader.count(RANGE_BYTES_MIN), () => readRange(reader));
      const read = { kind: "read", ranges, consistency, timeoutMs } as const;
      return isAudited ? { ...read, audit: readAuditMetadata(reader) } : read;
    }
  }
}

/** @throws KvorumError with the reader's code — malformed input */
export function readResendMark(reader: ByteReader): { readonly firstSentAfter: Versionstamp } {
  return { firstSentAfter: versionstampFromBytes(reader.raw(VERSIONSTAMP_BYTES)) };
}

function withFields(
  items: readonly OperationItem[],
  fields: Uint8Array,
  read: (reader: ByteReader) => object,
): readonly OperationItem[] {
  const reader = new ByteReader(fields, READER_OPTIONS);
  const byRequest = new Map<number, object>();
  while (reader.remaining > 0 && byRequest.size < items.length) {
    byRequest.set(reader.varint(), read(reader));
  }
  return items.map(({ requestId, operation }) => ({
    requestId,
    operation: { ...operation, ...byRequest.get(requestId) },
  }));
}

function withTraces(items: readonly OperationItem[], traces: Uint8Array): readonly OperationItem[] {
  const reader = new ByteReader(traces, READER_OPTIONS);
  const traceparents = new Map<number, string>();
  while (reader.remaining > 0 && traceparents.size < items.length) {
    traceparents.set(reader.varint(), reader.string());
  }
  return items.map(({ requestId, operation }) => {
    const trace = findTraceContext(traceparents.get(requestId));
    return { requestId, operation: trace === undefined ? operation : { ...operation, trace } };
  });
}

function writeFrameHeader(writer: ByteWriter): void {
  writer.uint8(FRAME_VERSION);
  writer.uint8(FRAME_KIND_OPERATIONS);
}

function writeStart(writer: ByteWriter, kind: number, timeoutMs: number, database: string | undefined): void {
  if (database === undefined || database === "") {
    writer.uint8(kind);
  } else {
    writer.uint8(kind | DATABASE_FLAG);
    writer.string(database);
  }
  writer.varint(Math.ceil(timeoutMs));
}

function readWrite(reader: ByteReader): { readonly write: AtomicWrite; readonly command: Uint8Array } {
  const bytes = reader.bytes();
  try {
    const command = decodeCommand(bytes);
    return command.kind === "write"
      ? { write: command.write, command: bytes }
      : reader.fail(`a command of kind ${command.kind} in a commit`);
  } catch (error) {
    if (error instanceof KvorumError && error.code === "data_corrupt") {
      return reader.fail(error.message);
    }
    throw error;
  }
}

function writeRead(writer: ByteWriter, read: Extract<Operation, { readonly kind: "read" }>): void {
  const { consistency, ranges, timeoutMs, database, audit } = read;
  const level = levelOfConsistency(consistency);
  writeStart(writer, audit === undefined ? level : level | AUDIT_FLAG, timeoutMs, database);
  writeConsistency(writer, consistency);
  writer.varint(ranges.length);
  for (const range of ranges) {
    writeRange(writer, range);
  }
  if (audit !== undefined) {
    writeAuditMetadata(writer, audit);
  }
}

type Watch = Extract<Operation, { readonly kind: "watch" }>;

function writeWatch(writer: ByteWriter, { consistency, keys, seen, timeoutMs, database, audit }: Watch): void {
  writeStart(writer, audit === undefined ? WATCH : WATCH | AUDIT_FLAG, timeoutMs, database);
  writer.uint8(levelOfConsistency(consistency));
  writeConsistency(writer, consistency);
  writer.varint(keys.length);
  for (const key of keys) {
    writer.bytes(key);
  }
  writer.varint(seen === null ? 0 : seen.length + 1);
  for (const versionstamp of seen ?? []) {
    writer.uint8(versionstamp === null ? 0 : 1);
    writer.raw(versionstamp ?? new Uint8Array());
  }
  if (audit !== undefined) {
    writeAuditMetadata(writer, audit);
  }
}

function readWatch(reader: ByteReader): Pick<Watch, "consistency" | "keys" | "seen"> {
  const consistency = readConsistency(reader, reader.uint8());
  const keys = times(reader.count(1), () => reader.bytes());
  const seenCount = reader.varint() - 1;
  if (seenCount > reader.remaining) {
    reader.fail(`${seenCount} versionstamps announced, ${reader.remaining} bytes left`);
  }
  const seen = seenCount < 0 ? null : times(seenCount, () => readStamp(reader));
  return { consistency, keys, seen };
}

function readStamp(reader: ByteReader): Versionstamp | null {
  const flag = reader.uint8();
  if (flag > 1) {
    reader.fail(`a flag of ${flag}`);
  }
  return flag === 0 ? null : versionstampFromBytes(reader.raw(VERSIONSTAMP_BYTES));
}

function writeRange(writer: ByteWriter, range: ReadRange): void {
  const single = isSingleKeyRange(range);
  writer.uint8((range.reverse ? RANGE_REVERSE : 0) | (single ? RANGE_SINGLE_KEY : 0));
  writer.bytes(range.start);
  if (!single) {
    writer.bytes(range.end);
  }
  writer.varint(range.limit);
}

function readRange(reader: ByteReader): ReadRange {
  const flags = reader.uint8();
  if (flags > (RANGE_REVERSE | RANGE_SINGLE_KEY)) {
    reader.fail(`range with unknown flags ${flags}`);
  }
  const start = reader.bytes();
  const end = (flags & RANGE_SINGLE_KEY) === 0 ? reader.bytes() : singleKeyRange(start).end;
  return { start, end, limit: reader.varint(), reverse: (flags & RANGE_REVERSE) !== 0 };
}
