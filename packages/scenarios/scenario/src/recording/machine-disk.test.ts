import { expect, test } from "vitest";
import { MachineDisk } from "./machine-disk.ts";

test.each([
  { flushMs: 0.3, wakeDelayMs: 0, isSlow: false },
  { flushMs: 5, wakeDelayMs: 0, isSlow: true },
  { flushMs: 12, wakeDelayMs: 4, isSlow: false },
  { flushMs: 30, wakeDelayMs: 4, isSlow: true },
])("MachineDisk: flushes of $flushMs ms with wake-ups $wakeDelayMs ms late are slow: $isSlow", (it) => {
  const disk = new MachineDisk();
  disk.add(Array.from({ length: 20 }, () => it.flushMs));
  expect(disk.findSlowFlushes(it.wakeDelayMs) !== null).toBe(it.isSlow);
});
