// Encodes the ship lane's snapshot transfer messages: u8 kind (32 and up), varint subscription or snapshot id, then the
// fields in the order written here.
import { type ByteReader, type ByteWriter, createWallMs, times } from "@kvorum/base";
import type { ShipLaneMessage, StateRow } from "@kvorum/replica";
import { readBoolean, readEpoch, readIndex, readTerm, type Writers, writeBoolean } from "./fields.ts";

export type SnapshotMessage = Extract<
  ShipLaneMessage,
  { readonly kind: "snapshot_offer" | "snapshot_ask" | "snapshot_pull" | "snapshot_chunk" | "snapshot_gone" }
>;
type SnapshotOffer = Extract<SnapshotMessage, { readonly kind: "snapshot_offer" }>;
type SnapshotChunk = Extract<SnapshotMessage, { readonly kind: "snapshot_chunk" }>;

/** The lowest kind of a snapshot message. Log shipping uses the kinds below it. */
export const SNAPSHOT_KIND_FIRST = 32;

const OFFER = SNAPSHOT_KIND_FIRST;
const ASK = 33;
const PULL = 34;
const CHUNK = 35;
const GONE = 36;

type Table = StateRow["table"];

const TABLE_CODES: Readonly<Record<Table, number>> = {
  records: 0,
  dedup: 1,
  meta: 2,
  databases: 3,
  queue: 4,
  timers: 5,
};
const TABLES: ReadonlyMap<number, Table> = new Map(
  Object.entries(TABLE_CODES).map(([table, code]) => [code, table as Table]),
);
/** A table and two lengths, a byte each. */
const ROW_BYTES_MIN = 3;

export const snapshotWriters: Writers<SnapshotMessage> = {
  snapshot_offer(writer, { subscription, manifest: { snapshotId, base, rowsTotal } }) {
    writeHead(writer, OFFER, subscription);
    writer.varint(snapshotId);
    writer.varint(base.index);
    writer.varint(base.term);
    writer.varint(base.epoch);
    writer.float64(base.leaderTimeMs);
    writer.varint(rowsTotal);
  },
  snapshot_ask(writer, { subscription }) {
    writeHead(writer, ASK, subscription);
  },
  snapshot_pull(writer, { snapshotId, chunk }) {
    writeHead(writer, PULL, snapshotId);
    writer.varint(chunk);
  },
  snapshot_chunk(writer, { snapshotId, chunk, checksum, chainedChecksum, isLast, rows }) {
    writeHead(writer, CHUNK, snapshotId);
    writer.varint(chunk);
    writer.uint32(checksum);
    writer.uint32(chainedChecksum);
    writeBoolean(writer, isLast);
    writer.varint(rows.length);
    for (const { table, key, value } of rows) {
      writer.uint8(TABLE_CODES[table]);
      writer.bytes(key);
      writer.bytes(value);
    }
  },
  snapshot_gone(writer, { snapshotId }) {
    writeHead(writer, GONE, snapshotId);
  },
};

/**
 * @param kind the message's first byte
 * @throws KvorumError data_corrupt — malformed. The receiver verifies a chunk's checksum, since it can pull it again
 */
export function readSnapshotMessage(reader: ByteReader, kind: number): SnapshotMessage {
  const id = reader.varint();
  switch (kind) {
    case OFFER:
      return readOffer(reader, id);
    case ASK:
      return { kind: "snapshot_ask", subscription: id };
    case PULL:
      return { kind: "snapshot_pull", snapshotId: id, chunk: reader.varint() };
    case CHUNK:
      return readChunk(reader, id);
    case GONE:
      return { kind: "snapshot_gone", snapshotId: id };
    default:
      return reader.fail(`snapshot message of unknown kind ${kind}`);
  }
}

function writeHead(writer: ByteWriter, kind: number, id: number): void {
  writer.uint8(kind);
  writer.varint(id);
}

function readOffer(reader: ByteReader, subscription: number): SnapshotOffer {
  const snapshotId = reader.varint();
  const base = {
    index: readIndex(reader),
    term: readTerm(reader),
    epoch: readEpoch(reader),
    leaderTimeMs: createWallMs(reader.float64()),
  };
  return { kind: "snapshot_offer", subscription, manifest: { snapshotId, base, rowsTotal: reader.varint() } };
}

function readChunk(reader: ByteReader, snapshotId: number): SnapshotChunk {
  const chunk = reader.varint();
  const checksum = reader.uint32();
  const chainedChecksum = reader.uint32();
  const isLast = readBoolean(reader);
  const rows = times(reader.count(ROW_BYTES_MIN), () => readRow(reader));
  return { kind: "snapshot_chunk", snapshotId, chunk, rows, checksum, chainedChecksum, isLast };
}

function readRow(reader: ByteReader): StateRow {
  const code = reader.uint8();
  const table = TABLES.get(code) ?? reader.fail(`row of unknown table ${code}`);
  return { table, key: reader.bytes(), value: reader.bytes() };
}
