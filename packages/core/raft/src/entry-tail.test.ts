import { createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { decodeEntry, type Entry } from "./entry.ts";
import { EntryTail } from "./entry-tail.ts";
import { TAIL_BYTES_MAX, TAIL_UNNEEDED_BYTES_MAX } from "./limits.ts";
import { createTestEntry } from "./testing/fixtures.ts";

const POOL_BYTES = 64 * 1024;

/** Small entries whose frames are views of pools, as a transport decodes them. */
function receive(firstIndex: number, count: number, perPool: number): Entry[] {
  let pool = new Uint8Array(0);
  return Array.from({ length: count }, (_, i) => {
    pool = i % perPool === 0 ? new Uint8Array(POOL_BYTES) : pool;
    const { frame } = createTestEntry(firstIndex + i, 1, 200);
    const offset = (i % perPool) * frame.length;
    pool.set(frame, offset);
    return decodeEntry(pool.subarray(offset, offset + frame.length));
  });
}

function tailOf(entries: readonly Entry[]): EntryTail {
  const tail = new EntryTail(createLogIndex(1));
  for (const entry of entries) {
    tail.push(entry);
  }
  return tail;
}

function retainedBytes(tail: EntryTail): number {
  const indexes = Array.from({ length: tail.lastIndex - tail.firstIndex + 1 }, (_, i) => tail.firstIndex + i);
  return new Set(indexes.map((index) => tail.at(createLogIndex(index))?.frame.buffer)).size * POOL_BYTES;
}

test.each([1, 8])("the limit counts the buffers that small entries keep alive: %d per buffer", (perPool) => {
  const tail = tailOf(receive(1, 400 * perPool, perPool));
  tail.evict(tail.lastIndex);
  expect(retainedBytes(tail)).toBeLessThanOrEqual(TAIL_BYTES_MAX);
  expect(retainedBytes(tail)).toBeGreaterThan(TAIL_BYTES_MAX / 2);
});

test("entries that a receiver needs stay, and the others go except for the latest", () => {
  const tail = tailOf(receive(1, 200, 1));
  tail.evictUnneeded(() => 50);
  expect(tail.firstIndex).toBe(51);
  tail.evictUnneeded(() => 200);
  expect(retainedBytes(tail)).toBeLessThanOrEqual(TAIL_UNNEEDED_BYTES_MAX);
  expect(retainedBytes(tail)).toBeGreaterThan(TAIL_UNNEEDED_BYTES_MAX / 2);
});

test("overwritten entries no longer count", () => {
  const tail = tailOf(receive(1, 30, 3));
  for (let round = 0; round < 20; round++) {
    tail.truncateFrom(createLogIndex(5));
    for (const entry of receive(5, 26, 3)) {
      tail.push(entry);
    }
  }
  tail.evictUnneeded(() => 30);
  expect(tail.firstIndex).toBe(1);
});
