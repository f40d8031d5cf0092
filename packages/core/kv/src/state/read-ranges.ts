// Reads of encoded keys from one snapshot.
import { isSingleKeyRange } from "@kvorum/keyspace";
import type { KvEntry, ReadRange } from "../operations/read.ts";
import { findDatabaseNumber } from "./list-databases.ts";
import { clientKeyOf, decodeRecord, recordKey, recordMetadata } from "./record-codec.ts";
import type { StateReader } from "./state-access.ts";

export type RangesReader = (ranges: readonly ReadRange[], database?: string, withExpiry?: boolean) => KvEntry[][];

/**
 * Reads every range, in request order, from one snapshot. A range returns fewer entries than its limit only if there
 * are no more (a client ends its list there). Results are views into the store's bytes, and a point read's key is the
 * caller's: do not modify them. A database that was never written to is empty.
 * @throws KvorumError data_corrupt — a record that cannot be decoded
 */
export function readRanges(reader: StateReader, ranges: readonly ReadRange[], database = ""): KvEntry[][] {
  return rangesReader(reader)(ranges, database);
}

/**
 * Like readRanges, for many reads of one snapshot. Looks each database up only once, since a lookup costs as much as
 * reading a key.
 * @param numbers the lookups so far, which snapshots of the same state may share
 */
export function rangesReader(reader: StateReader, numbers = new Map<string, number | undefined>()): RangesReader {
  return (ranges, database = "", withExpiry = false) => {
    const number = numbers.getOrInsertComputed(database, () => findDatabaseNumber(reader, database));
    if (number === undefined) {
      return ranges.map(() => []);
    }
    const decode = withExpiry ? expiringEntryOf : entryOf;
    return ranges.map((range) =>
      isSingleKeyRange(range) ? readKey(reader, number, range.start, decode) : readRange(reader, number, range, decode),
    );
  };
}

function readKey(reader: StateReader, databaseNumber: number, key: Uint8Array, decode: typeof entryOf): KvEntry[] {
  const record = reader.get("records", recordKey(databaseNumber, key));
  return record === undefined ? [] : [decode(key, record)];
}

function readRange(reader: StateReader, databaseNumber: number, range: ReadRange, decode: typeof entryOf): KvEntry[] {
  const start = recordKey(databaseNumber, range.start);
  const end = recordKey(databaseNumber, range.end);
  const { limit, reverse } = range;
  return reader
    .range("records", { start, end, limit, reverse })
    .map(([key, record]) => decode(clientKeyOf(key), record));
}

function entryOf(key: Uint8Array, record: Uint8Array): KvEntry {
  const { versionstamp, value } = decodeRecord(record);
  return { key, versionstamp, value };
}

function expiringEntryOf(key: Uint8Array, record: Uint8Array): KvEntry {
  const { expireAtMs } = recordMetadata(record);
  return expireAtMs === null ? entryOf(key, record) : { ...entryOf(key, record), expireAtMs };
}
