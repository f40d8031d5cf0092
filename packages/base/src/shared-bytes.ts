// Room for byte strings that pass. A typed array of more than 64 bytes, and a smaller one as soon as a view of it is taken, needs memory
// outside of V8's heap, which costs as much as a read from LMDB. So small ones are parts of a common block, as Node's Buffers are.

/** In bytes: a hundred records, and little to be held up by one of them that stays. */
const BLOCK_BYTES = 16 * 1024;
/** A longer one has memory of its own: filling it hides that cost, and it would waste the end of a block. */
const SHARED_BYTES_MAX = 2 * 1024;

let block = new ArrayBuffer(BLOCK_BYTES);
let usedBytes = 0;

/**
 * Zeros that nobody else was given. Their `buffer` holds other bytes too and stays as long as they do, so what is kept for long, or
 * handed to a user's program, is copied.
 */
export function sharedBytes(length: number): Uint8Array<ArrayBuffer> {
  if (length > SHARED_BYTES_MAX) {
    return new Uint8Array(length);
  }
  if (usedBytes + length > BLOCK_BYTES) {
    block = new ArrayBuffer(BLOCK_BYTES);
    usedBytes = 0;
  }
  const bytes = new Uint8Array(block, usedBytes, length);
  usedBytes += length;
  return bytes;
}

/** A copy in such room. */
export function sharedCopy(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const copy = sharedBytes(bytes.length);
  copy.set(bytes);
  return copy;
}
