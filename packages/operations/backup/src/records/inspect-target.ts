// What the target of an import holds besides the imported records.
import { versionstampToHex } from "@kvorum/keyspace";
import { IMPORT_OTHER_RECORDS_MAX } from "../limits.ts";
import { ALL_KEYS, type DatabaseReader, readBatches, readOnce } from "./read-batches.ts";

export interface OlderRecords {
  readonly count: number;
  /** The count stopped at its limit of records or of time. */
  readonly isLowerBound: boolean;
}

/**
 * Whether it has records, and a versionstamp in hex that every later commit exceeds.
 * @throws KvorumError of the read
 */
export async function probeDatabase(
  reader: DatabaseReader,
): Promise<{ readonly isEmpty: boolean; readonly versionstamp: string }> {
  const { ranges, provenance } = await readOnce(reader, ALL_KEYS, 1);
  return { isEmpty: ranges.flat().length === 0, versionstamp: versionstampToHex(provenance.versionstamp) };
}

/**
 * An import rewrites every key of its source, so the records that are older than its first commit are not in the source. Counting
 * them needs no list of keys, and works for a source in any order.
 * @param firstCommit in hex; undefined if nothing was written
 * @param durationMsMax the first batch that ends after this is the last
 * @throws KvorumError of a read; the signal's reason
 */
export async function countOlderRecords(
  reader: DatabaseReader,
  firstCommit: string | undefined,
  { signal, durationMsMax }: { readonly signal: AbortSignal; readonly durationMsMax: number },
): Promise<OlderRecords> {
  const endMs = performance.now() + durationMsMax;
  let count = 0;
  let isLate = false;
  for await (const entries of readBatches(reader, ALL_KEYS)) {
    signal.throwIfAborted();
    // Only now is it known that records are left.
    if (isLate) {
      return { count, isLowerBound: true };
    }
    isLate = performance.now() > endMs;
    for (const { versionstamp } of entries) {
      count += firstCommit === undefined || versionstampToHex(versionstamp) < firstCommit ? 1 : 0;
    }
    if (count > IMPORT_OTHER_RECORDS_MAX) {
      return { count, isLowerBound: true };
    }
  }
  return { count, isLowerBound: false };
}
