import { expect, test, vi } from "vitest";
import { monotonicNowMs } from "../monotonic-clock.ts";
import { createVirtualTimers } from "../testing/virtual-timers.ts";
import { createAlarm, createSystemTimers, EARLY_MS_MAX } from "./alarm.ts";

const IDLE = { timerLateMs: 0.06, iterationMs: 0.01 };

/** Sets an alarm on a virtual loop and runs it. Returns when the alarm fired, and the loop's activity until then. */
function ringAfter(
  delayMs: number,
  loop = IDLE,
): { readonly errorMs: number; readonly iterations: number; nappedMs: number } {
  const timers = createVirtualTimers(loop);
  const rangAtMs: number[] = [];
  const alarm = createAlarm({ timers, ring: () => rangAtMs.push(timers.now()) });
  const atMs = timers.now() + delayMs;
  alarm.set(atMs);
  timers.runUntil(atMs + 10);
  expect(rangAtMs).toHaveLength(1);
  return { errorMs: (rangAtMs[0] ?? Number.NaN) - atMs, iterations: timers.iterations, nappedMs: timers.nappedMs };
}

test.each([0.01, 0.3, 0.5, 1, 1.15, 2.5, 44.9, 110.3])(
  "set: on an idle loop an alarm in %f ms is accurate to 0.07 ms",
  (delayMs) => {
    const { errorMs } = ringAfter(delayMs);
    expect(errorMs).toBeGreaterThanOrEqual(-EARLY_MS_MAX);
    expect(errorMs).toBeLessThan(0.07);
  },
);

test("set: waiting takes a few loop iterations, mostly asleep", () => {
  for (const delayMs of [0.9, 44.9]) {
    const { iterations, nappedMs } = ringAfter(delayMs);
    expect(iterations).toBeLessThanOrEqual(12);
    expect(nappedMs).toBeGreaterThan(0.4);
  }
});

test("set: a busy loop never sleeps", () => {
  expect(ringAfter(0.9, { ...IDLE, iterationMs: 0.2 }).nappedMs).toBe(0);
});

test("set: a timer that fires 1 ms late delays the alarm by no more than that", () => {
  expect(ringAfter(44.5, { ...IDLE, timerLateMs: 1 }).errorMs).toBeLessThan(1);
});

test("set: the last deadline wins, and a past one fires asynchronously in the next iteration", () => {
  const timers = createVirtualTimers(IDLE);
  const rangAtMs: number[] = [];
  const alarm = createAlarm({ timers, ring: () => rangAtMs.push(timers.now()) });
  const startMs = timers.now();
  alarm.set(startMs + 50);
  alarm.set(startMs - 5);
  expect(rangAtMs).toEqual([]);
  timers.runUntil(startMs + 100);
  expect(rangAtMs).toEqual([startMs + IDLE.iterationMs]);
});

test.each([0.3, 10, 44.9, 110.3])(
  "set: with timers that tick every 15.6 ms, an alarm in %f ms is still exact",
  (delayMs) => {
    const timers = { ...createVirtualTimers({ ...IDLE, timerLateMs: 15.6 }), coarseTickMs: 15.6, nap: vi.fn() };
    const rangAtMs: number[] = [];
    const atMs = timers.now() + delayMs;
    createAlarm({ timers, ring: () => rangAtMs.push(timers.now()) }).set(atMs);
    timers.runUntil(atMs + 20);
    expect(rangAtMs).toEqual([expect.closeTo(atMs, 0.9)]);
    expect(timers.nap).not.toHaveBeenCalled();
  },
);

test("clear: the alarm does not fire", () => {
  const timers = createVirtualTimers(IDLE);
  let rings = 0;
  const alarm = createAlarm({ timers, ring: () => rings++ });
  for (const delayMs of [0.2, 20]) {
    alarm.set(timers.now() + delayMs);
    alarm.clear();
    timers.runUntil(timers.now() + 100);
  }
  expect(rings).toBe(0);
});

test("system timers: on the real clock an alarm never fires earlier than its tolerance", async () => {
  for (const delayMs of [0.3, 1.4, 12.7]) {
    const atMs = monotonicNowMs() + delayMs;
    const rangAtMs = await new Promise<number>((resolve) => {
      createAlarm({ timers: createSystemTimers(), ring: () => resolve(monotonicNowMs()) }).set(atMs);
    });
    expect(rangAtMs).toBeGreaterThanOrEqual(atMs - EARLY_MS_MAX);
  }
});
