// An lmdb-js encoding for rows as plain bytes. lmdb-js reads into reused buffers, and by default creates two or three
// Buffers per row of a range (measured: 1.2 us per row, and 0.4 us with this encoding).
import { sharedCopy } from "@kvorum/base";

export const COPIED_ENCODING: { readonly encoder: object; readonly keyEncoder: object } = {
  encoder: {
    encode: (value: Uint8Array) => value,
    // The `length` of a reused buffer is the value's length, not the buffer's capacity.
    decode: (reused: Uint8Array) => copyOf(reused, 0, reused.length),
  },
  keyEncoder: {
    writeKey: (key: Uint8Array, target: Uint8Array, start: number) => {
      target.set(key, start);
      return start + key.length;
    },
    readKey: copyOf,
  },
};

function copyOf(reused: Uint8Array, start: number, end: number): Uint8Array {
  return sharedCopy(new Uint8Array(reused.buffer, reused.byteOffset + start, end - start));
}
