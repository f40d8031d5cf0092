// How lmdb-js reads and writes the rows of a table as plain bytes. It reads into buffers that it reuses, and by itself makes two or three
// Buffers of each row of a range (measured: 1.2 us a row, and 0.4 so).
import { sharedCopy } from "@kvorum/base";

export const COPIED_ENCODING: { readonly encoder: object; readonly keyEncoder: object } = {
  encoder: {
    encode: (value: Uint8Array) => value,
    // The `length` of a reused buffer is the value's, whatever the buffer has space for.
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
