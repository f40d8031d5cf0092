import { afterEach, expect, test, vi } from "vitest";
import { OptimizerPause } from "./optimizer-pause.ts";

afterEach(() => vi.useRealTimers());

/** Each second is measured (m) or not (-), or measured on a busy process (B). @returns whether V8 optimizes at the end of each */
function run(seconds: string): string {
  vi.useFakeTimers();
  const loop = { active: 0, idle: 0 };
  let isOn = true;
  const pause = new OptimizerPause(
    (on) => {
      isOn = on;
    },
    () => ({ ...loop, utilization: 0 }),
  );
  return [...seconds]
    .map((second) => {
      if (second !== "-") {
        pause.extend();
      }
      loop.active += second === "B" ? 600 : 400;
      loop.idle += second === "B" ? 400 : 600;
      vi.advanceTimersByTime(1_000);
      return isOn ? "+" : ".";
    })
    .join("");
}

test.for([
  ["lasts while a light load is measured", "-mmm--", "+...++"],
  ["is suspended while the process is busy", "mBBmm-", ".++..+"],
  ["begins again with the next run", "mm-mm-", "..+..+"],
])("OptimizerPause: %s", ([, seconds = "", expected]) => {
  expect(run(seconds)).toBe(expected);
});
