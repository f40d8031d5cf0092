// Reads a database's records in batches, as export lines. Each batch is a snapshot, but the export is not: it includes
// concurrent writes to keys not read yet. Use `kvorum backup` for a consistent copy.
import { setImmediate } from "node:timers/promises";
import { successorOf } from "@kvorum/base";
import { encodeKey, type Key, prefixRange } from "@kvorum/keyspace";
import { assertDatabaseListed, type KvEntry } from "@kvorum/kv";
import { readAhead } from "./read-ahead.ts";
import { ALL_KEYS, type DatabaseReader, readBatches, readDatabases, readOnce } from "./read-batches.ts";
import { formatRecord } from "./record-line.ts";

/** Records that an export formats per event loop iteration: a few ms of work. */
const EXPORT_FORMAT_RECORDS = 100;

export interface ExportOptions extends DatabaseReader {
  /** Null: every record. */
  readonly prefix: Key | null;
  /** The encoded key that an earlier run ended with; null: from the beginning. */
  readonly after: Uint8Array | null;
}

/**
 * Groups of lines in key order. The next batch is read while one is formatted.
 * @throws KvorumError of the read that failed
 */
export async function* exportRecords(options: ExportOptions): AsyncGenerator<readonly string[]> {
  for await (const entries of readExported(options)) {
    for (let start = 0; start < entries.length; start += EXPORT_FORMAT_RECORDS) {
      // The read in flight makes progress only while the event loop runs.
      await setImmediate();
      yield entries.slice(start, start + EXPORT_FORMAT_RECORDS).map(formatRecord);
    }
  }
}

/**
 * The records to export, in batches.
 * @throws KvorumError of the read that failed; invalid_argument — the named database does not exist
 */
export async function* readExported(options: ExportOptions): AsyncGenerator<readonly KvEntry[], void> {
  if (options.database !== "") {
    await assertDatabaseExists(options);
  }
  const { start, end } = prefixRange(encodeKey(options.prefix ?? []));
  yield* readAhead(readBatches(options, { start: options.after === null ? start : successorOf(options.after), end }));
}

/** A record proves it without the leader, which the list needs and an eventual export may not reach. */
async function assertDatabaseExists(reader: DatabaseReader): Promise<void> {
  const { ranges } = await readOnce(reader, ALL_KEYS, 1);
  if (ranges.flat().length === 0) {
    assertDatabaseListed(reader.database, await readDatabases(reader));
  }
}
