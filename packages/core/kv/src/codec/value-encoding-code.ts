// The stored codes of value encodings, the same as in KV Connect (VE_V8, VE_LE64, VE_BYTES).
import type { ValueEncoding } from "@kvorum/keyspace";

const CODES = { v8: 1, le64: 2, bytes: 3 } as const satisfies Record<ValueEncoding, number>;
const ENCODINGS: readonly (ValueEncoding | undefined)[] = [undefined, "v8", "le64", "bytes"];

export function codeOfEncoding(encoding: ValueEncoding): number {
  return CODES[encoding];
}

/** Returns the encoding for a code, or undefined if the code is unknown. */
export function findEncoding(code: number): ValueEncoding | undefined {
  return ENCODINGS[code];
}
