import { realTime } from "@kvorum/runtime";
import { expect, test, vi } from "vitest";
import { CALLBACK_DELAY_MS_MAX, MICROTASK_RUN_MS_MAX } from "../limits.ts";
import { createLocalClock } from "./local-clock.ts";

test("local clock: steps yield to the event loop while an overdue timer stops the clock", () => {
  let nowMs = 0;
  using _now = vi.spyOn(realTime, "nowMs").mockImplementation(() => nowMs);
  const clock = createLocalClock(() => 0);
  const cancel = clock.callAt(clock.now(), () => undefined);
  using yields = vi.spyOn(realTime, "setImmediate");
  nowMs += 2 * CALLBACK_DELAY_MS_MAX;
  clock.callSoon(() => undefined);
  // Runs the step before the timer can fire.
  yields.mock.lastCall?.[0]();
  nowMs += MICROTASK_RUN_MS_MAX;
  clock.callSoon(() => undefined);
  cancel();
  expect(yields).toHaveBeenCalledTimes(2);
});
