import { expect, test } from "vitest";
import { SchedulingDelays } from "./scheduling-delays.ts";

/** How late every process wakes, by the time at which it should. */
type Machine = (atMs: number) => number;

const RUN_MS = 15_000;
const QUIET_MS = 0.2;
const contended: Machine = (atMs) => (atMs >= 4_000 && atMs < 5_000 ? 40 : QUIET_MS);
const frozen: Machine = (atMs) => (atMs >= 4_000 && atMs < 4_600 ? 4_600 - atMs : QUIET_MS);

/** The runner reports each sample at once, and a node five at a time. */
function observe(machine: Machine): SchedulingDelays {
  let nowMs = 0;
  const delays = new SchedulingDelays(() => nowMs);
  for (const unread: number[] = []; nowMs < RUN_MS;) {
    const delayMs = machine(nowMs + 50);
    nowMs += 50 + delayMs;
    delays.add(null, [delayMs]);
    if (unread.push(delayMs) === 5) {
      delays.add("a", unread.splice(0));
    }
  }
  return delays;
}

/** Runs an operation in every millisecond. */
function trueP99Ms(machine: Machine, wakeUps = 12): number {
  const delaysMs = Array.from({ length: RUN_MS }, (_, i) => {
    let nowMs = i;
    for (let wakeUp = 0; wakeUp < wakeUps; wakeUp++) {
      nowMs += machine(nowMs);
    }
    return nowMs - i;
  });
  return delaysMs.sort((a, b) => a - b)[Math.floor(0.99 * RUN_MS)] ?? Number.NaN;
}

test("SchedulingDelays: a second of contention delays every wake-up of an operation", () => {
  const ratio = observe(contended).summarize().addedMs.replicated.p99 / trueP99Ms(contended);
  expect(ratio).toBeGreaterThan(2 / 3);
  expect(ratio).toBeLessThan(4 / 3);
});

test("SchedulingDelays: a stall of the whole machine delays an operation once", () => {
  const { p99, max } = observe(frozen).summarize().addedMs.replicated;
  expect(p99).toBeGreaterThan(trueP99Ms(frozen));
  expect(max).toBeLessThan(1.5 * 600);
});

test("SchedulingDelays: a burst counts only in its own phase", () => {
  const delays = observe(contended);
  expect(delays.summarize({ fromMs: 4_000, durationMs: 1_000 }).addedMs.replicated.p50).toBeGreaterThan(200);
  expect(delays.summarize({ fromMs: 6_000, durationMs: 9_000 }).addedMs.replicated.max).toBeCloseTo(12 * QUIET_MS, 1);
});

test("SchedulingDelays: idle nodes do not dilute the delay of the node that serves a region's reads", () => {
  let nowMs = 0;
  const delays = new SchedulingDelays(() => nowMs);
  for (const datacenter of "abcdefghi") {
    const machine = datacenter === "e" ? contended : () => QUIET_MS;
    for (nowMs = 0; nowMs < RUN_MS;) {
      const delayMs = machine(nowMs + 50);
      nowMs += 50 + delayMs;
      delays.add(datacenter, [delayMs]);
    }
  }
  const ratio = delays.summarize(undefined, ["d", "e"]).addedMs.local.p99 / trueP99Ms(contended, 5);
  expect(ratio).toBeGreaterThan(2 / 3);
  expect(ratio).toBeLessThan(4 / 3);
  expect(delays.summarize(undefined, ["a", "b"]).addedMs.local.max).toBeCloseTo(5 * QUIET_MS, 1);
});
