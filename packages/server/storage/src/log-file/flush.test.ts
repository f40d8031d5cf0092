import { expect, test } from "vitest";
import { FlushPlacement } from "./flush.ts";

function placesOf(durationsMs: readonly number[], pauseMs: number): string[] {
  const placement = new FlushPlacement();
  let nowMs = 0;
  return durationsMs.map((durationMs) => {
    const place = placement.isOnLoop(nowMs) ? "loop" : "thread";
    placement.record(nowMs, durationMs);
    nowMs += durationMs + pauseMs;
    return place;
  });
}

test("flush placement: a disk that becomes slow blocks the event loop once, and is flushed there again when it has recovered", () => {
  expect(placesOf([0.2, 0.2, 30, 30, 0.2, 0.2], 100)).toEqual(["thread", "loop", "loop", "thread", "thread", "loop"]);
});

test("flush placement: a disk that stalls at every other flush blocks the event loop for a fifth of the time at most", () => {
  const durationsMs = Array.from({ length: 1_000 }, (_, i) => (i % 2 === 0 ? 0.2 : 500));
  const blocked = placesOf(durationsMs, 0).filter((place, i) => place === "loop" && durationsMs[i] === 500);
  expect(blocked.length).toBeGreaterThan(0);
  expect(blocked.length).toBeLessThanOrEqual(100);
});
