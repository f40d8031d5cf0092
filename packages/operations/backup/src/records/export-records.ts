// Reads a database's records in batches, as export lines. Each batch is a snapshot, but the export is not: it includes
// concurrent writes to keys not read yet. Use `kvorum backup` for a consistent copy.
import { setImmediate } from "node:timers/promises";
import { KvorumError, successorOf } from "@kvorum/base";
import { encodeKey, type Key, prefixRange } from "@kvorum/keyspace";
import type { Consistency, KvEntry } from "@kvorum/kv";
import type { Submitter } from "@kvorum/sdk";
import { EXPORT_BATCH_RECORDS, EXPORT_FORMAT_RECORDS } from "../limits.ts";
import { readAhead } from "./read-ahead.ts";
import { formatRecord } from "./record-line.ts";

export interface ExportOptions {
  readonly submitter: Submitter;
  readonly database: string;
  /** Null: every record. */
  readonly prefix: Key | null;
  readonly consistency: Consistency;
  readonly timeoutMs: number;
  /** The encoded key that an earlier run ended with; null: from the beginning. */
  readonly after: Uint8Array | null;
}

/**
 * Groups of lines in key order. The next batch is read while one is formatted.
 * @throws KvorumError of the read that failed
 */
export async function* exportRecords(options: ExportOptions): AsyncGenerator<readonly string[]> {
  for await (const entries of readAhead(readBatches(options))) {
    for (let start = 0; start < entries.length; start += EXPORT_FORMAT_RECORDS) {
      // The read in flight makes progress only while the event loop runs.
      await setImmediate();
      yield entries.slice(start, start + EXPORT_FORMAT_RECORDS).map(formatRecord);
    }
  }
}

async function* readBatches(options: ExportOptions): AsyncGenerator<readonly KvEntry[], void> {
  const range = prefixRange(encodeKey(options.prefix ?? []));
  let start = options.after === null ? range.start : successorOf(options.after);
  for (;;) {
    const entries = await readBatch(options, { start, end: range.end });
    yield entries;
    const last = entries.at(-1);
    if (last === undefined || entries.length < EXPORT_BATCH_RECORDS) {
      return;
    }
    start = successorOf(last.key);
  }
}

async function readBatch(
  { submitter, database, consistency, timeoutMs }: ExportOptions,
  range: { readonly start: Uint8Array; readonly end: Uint8Array },
): Promise<readonly KvEntry[]> {
  const ranges = [{ ...range, limit: EXPORT_BATCH_RECORDS, reverse: false }];
  const outcome = await submitter.submit({ kind: "read", ranges, consistency, timeoutMs, database, withExpiry: true });
  if (outcome.kind === "read") {
    return outcome.ranges[0] ?? [];
  }
  const failure = outcome.kind === "failed" ? outcome : { code: "internal" as const, message: `found ${outcome.kind}` };
  throw new KvorumError(failure.code, `reading records to export: ${failure.message}`);
}
