import { expect, test } from "vitest";
import { DEADLINE_SWEEP_MS, TIME_UNHEARD_MS_MAX } from "../limits.ts";
import { ResponsiveClock } from "./responsive-clock.ts";

test("ResponsiveClock: follows real time while the event loop runs, and stops while it is blocked", () => {
  let realMs = 1_000;
  const clock = new ResponsiveClock(() => realMs);
  for (let looks = 0; looks < 20; looks++) {
    realMs += DEADLINE_SWEEP_MS;
    clock.tick();
  }
  const listenedMs = 20 * DEADLINE_SWEEP_MS;
  expect(clock.now()).toBe(listenedMs);
  realMs += 60_000;
  expect(clock.now()).toBe(listenedMs + TIME_UNHEARD_MS_MAX);
  clock.tick();
  realMs += 1;
  expect(clock.now()).toBe(listenedMs + TIME_UNHEARD_MS_MAX + 1);
});
