// A pool for short-lived byte strings. A typed array over 64 bytes, or a smaller one once a view of it is taken, needs
// an off-heap allocation, which costs as much as an LMDB read. Small arrays are therefore slices of a shared block,
// like Node's Buffers.

/** Fits about a hundred records, and wastes little if one long-lived record retains it. */
const BLOCK_BYTES = 16 * 1024;
/**
 * Longer arrays are allocated separately: filling them outweighs the allocation, and they would waste the end of a
 * block.
 */
const SHARED_BYTES_MAX = 2 * 1024;

let block = new ArrayBuffer(BLOCK_BYTES);
let usedBytes = 0;

/**
 * Allocates zeroed bytes. Their `buffer` is shared with other allocations and retained as long as they are, so copy
 * anything that is long-lived or passed to user code.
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

/** Copies `bytes` into the pool. */
export function sharedCopy(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const copy = sharedBytes(bytes.length);
  copy.set(bytes);
  return copy;
}

/** Encodes a name into the pool. TextEncoder allocates a buffer per call, which costs several times as much. */
export function sharedUtf8(text: string): Uint8Array {
  const bytes = sharedBytes(text.length);
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) {
      return new TextEncoder().encode(text);
    }
    bytes[i] = unit;
  }
  return bytes;
}
