import type { ClusterClock } from "@kvorum/cluster";
import { expect, test } from "vitest";
import { WakeDelays } from "./wake-delays.ts";

const WAKES = 100;

/** The reason reported for a machine on which one in `oneIn` wake-ups is late. */
async function reasonOf(lateMs: number, oneIn: number): Promise<string | null> {
  const over = new AbortController();
  let nowMs = 0;
  let wakes = 0;
  const clock: ClusterClock = {
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    sleepUntil: (atMs) => {
      wakes += 1;
      nowMs = atMs + (wakes % oneIn === 0 ? lateMs : 0);
      if (wakes > WAKES) {
        over.abort();
      }
      return Promise.resolve();
    },
  };
  const delays = new WakeDelays(clock);
  await delays.run(over.signal);
  return delays.reason;
}

test("WakeDelays: a machine is busy when it is often late, not when it is late once or slightly", async () => {
  expect(await reasonOf(20, 5)).toBe("this machine was busy (10 % of its timers were 20.0 ms late or more)");
  expect(await reasonOf(500, 50)).toBeNull();
  expect(await reasonOf(1, 1)).toBeNull();
});
