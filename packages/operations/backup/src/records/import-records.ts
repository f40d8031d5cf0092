// Writes records in sequential batches, in source order: a later line for the same key wins, and the written records
// are always a prefix of the source. So an import can be restarted, or resumed from any reported position.
// The next batch is parsed while one is in flight. Two in flight could be reordered by a retry.
import { assert, KvorumError } from "@kvorum/base";
import {
  ATOMIC_WRITE_BYTES_MAX,
  ATOMIC_WRITE_KEY_BYTES_MAX,
  findKeyVersionstamp,
  type Versionstamp,
} from "@kvorum/keyspace";
import type { Mutation } from "@kvorum/kv";
import type { Submitter } from "@kvorum/sdk";
import { readAhead } from "./read-ahead.ts";
import type { ImportedRecord } from "./record-line.ts";

/** Records per import batch; Deno's byte limits also apply. */
const IMPORT_BATCH_RECORDS = 500;

/** Records gathered for one atomic write, as many as Deno's limits allow. */
class WriteBatch {
  #mutations: Mutation[] = [];
  #keyBytes = 0;
  #bytes = 0;

  /** Whether another record fits in the atomic write; an empty batch accepts any. */
  hasCapacityFor({ key, value }: ImportedRecord): boolean {
    return (
      this.#mutations.length === 0 ||
      (this.#mutations.length < IMPORT_BATCH_RECORDS &&
        this.#keyBytes + key.length <= ATOMIC_WRITE_KEY_BYTES_MAX &&
        this.#bytes + sizeOf(key, value.data) <= ATOMIC_WRITE_BYTES_MAX)
    );
  }

  add(record: ImportedRecord): void {
    this.#mutations.push({ kind: "set", ...record });
    this.#keyBytes += record.key.length;
    this.#bytes += sizeOf(record.key, record.value.data);
  }

  /** Returns the mutations and empties the batch. */
  take(): readonly Mutation[] {
    const mutations = this.#mutations;
    this.#mutations = [];
    this.#keyBytes = 0;
    this.#bytes = 0;
    return mutations;
  }
}

/** A record, and the source position after it. */
export interface SourcedRecord<Position> {
  readonly record: ImportedRecord;
  /** The one that it has in the source, in hex. */
  readonly versionstamp?: string | undefined;
  readonly position: Position;
}

/** Up to the end of a write, in hex; "" for none. */
export interface SourceVersionstamps {
  /** The highest that a record has. */
  readonly highest: string;
  /** The highest that a key ends in. */
  readonly highestInKeys: string;
}

export interface ImportOptions<Position> {
  readonly submitter: Pick<Submitter, "submit">;
  readonly database: string;
  readonly timeoutMs: number;
  /** Aborted: what was read is written, and no more is read. */
  readonly signal: AbortSignal;
  /** If it throws, that batch is not written. */
  readonly beforeWrite?: (source: SourceVersionstamps) => Promise<void>;
  /** Everything up to `position` has been committed. */
  readonly onWritten: (records: number, position: Position, commit: Versionstamp) => Promise<void>;
}

/**
 * Resolves when the source has ended, or the signal was aborted.
 * @throws KvorumError of the source, after the preceding records are written; or of a write, after which nothing is
 * written
 */
export async function importRecords<Position>(
  source: AsyncIterable<SourcedRecord<Position>>,
  options: ImportOptions<Position>,
): Promise<void> {
  for await (const { mutations, position, ...versionstamps } of readAhead(batchesOf(source, options.signal))) {
    await options.beforeWrite?.(versionstamps);
    await options.onWritten(mutations.length, position, await write(mutations, options));
  }
}

/** @throws any error of the source, after a batch with the preceding records; none once the signal is aborted */
async function* batchesOf<Position>(
  source: AsyncIterable<SourcedRecord<Position>>,
  signal: AbortSignal,
): AsyncGenerator<
  { readonly mutations: readonly Mutation[]; readonly position: Position } & SourceVersionstamps,
  void
> {
  const batch = new WriteBatch();
  let highest = "";
  let highestInKeys = "";
  let last: SourcedRecord<Position> | undefined;
  let failure: { readonly error: unknown } | undefined;
  try {
    for await (const next of signal.aborted ? [] : source) {
      if (last !== undefined && !batch.hasCapacityFor(next.record)) {
        yield { mutations: batch.take(), position: last.position, highest, highestInKeys };
      }
      batch.add(next.record);
      last = next;
      const { versionstamp = "" } = next;
      const inKey = findKeyVersionstamp(next.record.key) ?? "";
      highest = versionstamp > highest ? versionstamp : highest;
      // No record is older than the commit in its key, so higher digits are an id of another kind.
      highestInKeys = inKey <= versionstamp && inKey > highestInKeys ? inKey : highestInKeys;
      if (signal.aborted) {
        break;
      }
    }
  } catch (error) {
    failure = { error };
  }
  if (last !== undefined) {
    yield { mutations: batch.take(), position: last.position, highest, highestInKeys };
  }
  if (failure !== undefined && !signal.aborted) {
    throw failure.error;
  }
}

async function write<Position>(
  mutations: readonly Mutation[],
  { submitter, database, timeoutMs }: ImportOptions<Position>,
): Promise<Versionstamp> {
  const outcome = await submitter.submit({
    kind: "commit",
    write: { commitId: null, checks: [], mutations, database },
    timeoutMs,
  });
  if (outcome.kind === "failed") {
    throw new KvorumError(outcome.code, `writing ${mutations.length} records: ${outcome.message}`);
  }
  assert(outcome.kind === "committed", `a write without checks is committed or fails, found ${outcome.kind}`);
  return outcome.versionstamp;
}

/** The key of a mutation with a value counts twice. */
function sizeOf(key: Uint8Array, value: Uint8Array): number {
  return 2 * key.length + value.length;
}
