// lmdb-js returns Node Buffers, but these stores return plain Uint8Arrays like the memory stores: a Buffer's `slice` is
// a view where a Uint8Array's is a copy, and type-sensitive comparisons treat the two as unequal.

/** The same bytes as a plain Uint8Array; nothing is copied. */
export function plainBytes(buffer: Uint8Array): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength);
}
