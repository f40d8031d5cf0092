// Reads a range of a database in batches, as stored. Each batch is a snapshot, but the whole range is not.
import { KvorumError, successorOf } from "@kvorum/base";
import { type KeyRange, prefixRange } from "@kvorum/keyspace";
import type { Consistency, DatabaseInfo, KvEntry, Outcome } from "@kvorum/kv";
import type { Submitter } from "@kvorum/sdk";

/** Records that an export reads at once: each read is one snapshot. */
const EXPORT_BATCH_RECORDS = 500;

export interface DatabaseReader {
  readonly submitter: Pick<Submitter, "submit">;
  readonly database: string;
  readonly consistency: Consistency;
  readonly timeoutMs: number;
}

export const ALL_KEYS: KeyRange = prefixRange(new Uint8Array(0));

/** @throws KvorumError of the read that failed */
export async function* readBatches(reader: DatabaseReader, range: KeyRange): AsyncGenerator<readonly KvEntry[], void> {
  for (let { start } = range; ;) {
    const { ranges } = await readOnce(reader, { start, end: range.end }, EXPORT_BATCH_RECORDS);
    const [entries = []] = ranges;
    yield entries;
    const last = entries.at(-1);
    if (last === undefined || entries.length < EXPORT_BATCH_RECORDS) {
      return;
    }
    start = successorOf(last.key);
  }
}

/** @throws KvorumError of the read */
export async function readOnce(
  { submitter, database, consistency, timeoutMs }: DatabaseReader,
  range: KeyRange,
  limit: number,
): Promise<Extract<Outcome, { readonly kind: "read" }>> {
  const ranges = [{ ...range, limit, reverse: false }];
  const outcome = await submitter.submit({ kind: "read", ranges, consistency, timeoutMs, database, withExpiry: true });
  if (outcome.kind === "read") {
    return outcome;
  }
  throw errorOf("reading records", outcome);
}

/** @throws KvorumError of the read, which is always strong */
export async function readDatabases({ submitter, timeoutMs }: DatabaseReader): Promise<readonly DatabaseInfo[]> {
  const outcome = await submitter.submit({ kind: "list_databases", timeoutMs });
  if (outcome.kind === "databases") {
    return outcome.databases;
  }
  throw errorOf("listing databases", outcome);
}

function errorOf(attempt: string, outcome: Outcome): KvorumError {
  const failure = outcome.kind === "failed" ? outcome : { code: "internal" as const, message: `found ${outcome.kind}` };
  return new KvorumError(failure.code, `${attempt}: ${failure.message}`);
}
