import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createVirtualTimers } from "../testing/virtual-timers.ts";
import { DelayQueue } from "./delay-queue.ts";
import { DELIVERIES_PER_ITERATION_MAX, HELD_BYTES_MAX } from "./limits.ts";

const LOOP = { timerLateMs: 0.3, iterationMs: 0.01 };

test("hold: messages are delivered by due time, and in insertion order on a tie", async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: -5, max: 40 }), { maxLength: 300 }), (delays) => {
      const timers = createVirtualTimers(LOOP);
      const queue = new DelayQueue(timers);
      const startMs = timers.now();
      const delivered: number[] = [];
      for (const [i, delayMs] of delays.entries()) {
        queue.hold({ deliverAtMs: startMs + delayMs, deliver: () => delivered.push(i) });
      }
      expect(delivered).toEqual([]);
      timers.runUntil(startMs + 60);
      const inOrder = [...delays.entries()].sort(([i, a], [j, b]) => a - b || i - j).map(([i]) => i);
      expect(delivered).toEqual(inOrder);
    }),
  );
});

test("hold: messages queued during a delivery are also delivered", () => {
  const timers = createVirtualTimers(LOOP);
  const queue = new DelayQueue(timers);
  const delivered: number[] = [];
  const holdNext = (left: number): void => {
    const deliver = (): void => {
      delivered.push(timers.now());
      holdNext(left - 1);
    };
    if (left > 0) {
      queue.hold({ deliverAtMs: timers.now() + 5, deliver });
    }
  };
  holdNext(10);
  timers.runUntil(timers.now() + 100);
  expect(delivered).toHaveLength(10);
});

test("hold: a burst that is due at once does not block the event loop", () => {
  const timers = createVirtualTimers(LOOP);
  const queue = new DelayQueue(timers);
  const iterationOf: number[] = [];
  const deliverAtMs = timers.now() + 1;
  for (let i = 0; i < 3 * DELIVERIES_PER_ITERATION_MAX; i++) {
    queue.hold({ deliverAtMs, deliver: () => iterationOf.push(timers.iterations) });
  }
  timers.runUntil(deliverAtMs + 10);
  expect(iterationOf).toHaveLength(3 * DELIVERIES_PER_ITERATION_MAX);
  expect(new Set(iterationOf).size).toBe(3);
});

test("reserve: a full queue rejects messages, and accepts them again once they are released", () => {
  const queue = new DelayQueue(createVirtualTimers(LOOP));
  const sizeBytes = HELD_BYTES_MAX * 0.6;
  expect([queue.reserve(sizeBytes), queue.reserve(sizeBytes)]).toEqual([true, false]);
  queue.release(sizeBytes);
  expect(queue.reserve(sizeBytes)).toBe(true);
});

test("clear: queued messages are dropped", () => {
  const timers = createVirtualTimers(LOOP);
  const queue = new DelayQueue(timers);
  let delivered = 0;
  queue.hold({ deliverAtMs: timers.now() + 5, deliver: () => delivered++ });
  queue.clear();
  timers.runUntil(timers.now() + 10);
  expect(delivered).toBe(0);
});
