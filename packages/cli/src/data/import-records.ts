// Writes records in sequential batches, in source order: a later line for the same key wins, and the written records
// are always a prefix of the source. So an import can be restarted, or resumed from any reported position.
import { KvorumError } from "@kvorum/base";
import type { Submitter } from "@kvorum/sdk";
import type { ImportedRecord } from "./record-line.ts";
import { WriteBatch } from "./write-batch.ts";

/** A record, and the source position after it. */
export interface SourcedRecord<Position> {
  readonly record: ImportedRecord;
  readonly position: Position;
}

export interface ImportOptions<Position> {
  readonly submitter: Pick<Submitter, "submit">;
  readonly database: string;
  readonly timeoutMs: number;
  /** Aborted: what was read is written, and no more is read. */
  readonly signal: AbortSignal;
  /** Everything up to `position` has been committed. */
  readonly onWritten: (records: number, position: Position) => Promise<void>;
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
  const batch = new WriteBatch();
  const items = source[Symbol.asyncIterator]();
  let last: SourcedRecord<Position> | undefined;
  const flush = async (): Promise<void> => {
    if (last !== undefined && batch.records > 0) {
      const { records } = batch;
      await write(batch, options);
      await options.onWritten(records, last.position);
    }
  };
  for (;;) {
    const next = options.signal.aborted ? END : await items.next().catch(failureOf);
    if ("failure" in next || next.done) {
      await flush();
      if ("failure" in next && !options.signal.aborted) {
        throw next.failure;
      }
      await items.return?.();
      return;
    }
    if (!batch.hasCapacityFor(next.value.record)) {
      await flush();
    }
    batch.add(next.value.record);
    last = next.value;
  }
}

const END = { done: true } as const;

function failureOf(failure: unknown): { readonly failure: unknown } {
  return { failure };
}

async function write<Position>(
  batch: WriteBatch,
  { submitter, database, timeoutMs }: ImportOptions<Position>,
): Promise<void> {
  const mutations = batch.take();
  const outcome = await submitter.submit({
    kind: "commit",
    write: { commitId: null, checks: [], mutations, database },
    timeoutMs,
  });
  if (outcome.kind === "failed") {
    throw new KvorumError(outcome.code, `writing ${mutations.length} records: ${outcome.message}`);
  }
}
