// Doubles as eight big-endian bytes. A DataView over a small array makes V8 move the array off-heap, which costs more
// than the rest of the key codec. The scratch buffer here holds no state between calls.
const FLOAT64_BYTES = 8;
const passage = new DataView(new ArrayBuffer(FLOAT64_BYTES));

export function writeFloat64(value: number, target: Uint8Array, offset: number): void {
  passage.setFloat64(0, value);
  for (let i = 0; i < FLOAT64_BYTES; i++) {
    target[offset + i] = passage.getUint8(i);
  }
}

/** Reads the first eight bytes. */
export function readFloat64(source: Uint8Array): number {
  for (let i = 0; i < FLOAT64_BYTES; i++) {
    passage.setUint8(i, source[i] ?? 0);
  }
  return passage.getFloat64(0);
}
