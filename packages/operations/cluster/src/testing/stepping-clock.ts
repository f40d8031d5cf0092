// A clock for tests of code that polls: a sleep moves it to its end at once.
import { assert } from "@kvorum/base";
import type { ClusterClock } from "../cluster.ts";

/** A loop of promises that never ends would block the test's own timeout. */
const SLEEPS_MAX = 10_000;

/** It does not start at 0, so that an instant differs from a duration. */
export function createSteppingClock(): ClusterClock {
  let nowMs = 1_000_000;
  let sleeps = 0;
  return {
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    sleepUntil: async (atMs) => {
      assert(++sleeps <= SLEEPS_MAX, `the wait has not ended after ${SLEEPS_MAX} sleeps`);
      nowMs = Math.max(nowMs, atMs);
    },
  };
}
