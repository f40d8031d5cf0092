// What reading and writing Deno KV's data have in common.
import { KvorumError } from "@kvorum/base";
import type { ValueEncoding } from "@kvorum/keyspace";

/** As Deno KV numbers them, in its files and in KV Connect. */
export const DENO_ENCODINGS: Readonly<Record<ValueEncoding, number>> = { v8: 1, le64: 2, bytes: 3 };

const ENCODINGS_BY_NUMBER: ReadonlyMap<unknown, ValueEncoding> = new Map(
  (["v8", "le64", "bytes"] as const).map((encoding) => [DENO_ENCODINGS[encoding], encoding]),
);

/** @throws KvorumError invalid_argument — an unknown number */
export function encodingFromDeno(number: unknown): ValueEncoding {
  const encoding = ENCODINGS_BY_NUMBER.get(number);
  if (encoding === undefined) {
    throw new KvorumError(
      "invalid_argument",
      `--from-deno: a record of encoding ${number}, which this release does not know`,
    );
  }
  return encoding;
}
