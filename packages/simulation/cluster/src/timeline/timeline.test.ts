import { expect, test } from "vitest";
import { GENERATIONS_AT_STANDSTILL_MAX, STANDSTILL_MS } from "./limits.ts";
import { VirtualTimeline } from "./timeline.ts";

test("timeline: time jumps from event to event, and stops at the given end", async () => {
  const timeline = new VirtualTimeline();
  const seen: number[] = [];
  for (const atMs of [5, 1_000_000, 3]) {
    timeline.schedule(atMs, () => seen.push(timeline.nowMs));
  }
  expect(await timeline.runUntil(10)).toBe(false);
  expect([seen, timeline.nowMs]).toEqual([[3, 5], 10]);
  await timeline.runUntil(2_000_000);
  expect(seen).toEqual([3, 5, 1_000_000]);
});

test("timeline: an event scheduled in the past runs now, and a cancelled one never runs", async () => {
  const timeline = new VirtualTimeline();
  const seen: string[] = [];
  timeline.schedule(7, () => {
    timeline.schedule(2, () => seen.push(`late at ${timeline.nowMs}`));
    cancelled.callback = null;
  });
  const cancelled = timeline.schedule(8, () => seen.push("cancelled"));
  await timeline.runUntil(100);
  expect(seen).toEqual(["late at 7"]);
});

test("timeline: reactions to a promise that an event settled run before the next event", async () => {
  const timeline = new VirtualTimeline();
  const seen: string[] = [];
  const { promise, resolve } = Promise.withResolvers<void>();
  const chain = async (): Promise<void> => {
    await promise;
    seen.push("reaction");
  };
  const chained = chain().then(() => seen.push("reaction to it"));
  timeline.schedule(1, () => {
    resolve();
    timeline.promiseSettled();
  });
  timeline.schedule(1, () => seen.push("next event"));
  await timeline.runUntil(2);
  await chained;
  expect(seen).toEqual(["reaction", "reaction to it", "next event"]);
});

test("timeline: stops on request, or when a callback throws", async () => {
  const timeline = new VirtualTimeline();
  timeline.schedule(1, () => undefined);
  timeline.schedule(9, () => {
    throw new Error("broken");
  });
  expect(await timeline.runUntil(5, () => timeline.nowMs === 1)).toBe(true);
  await expect(timeline.runUntil(10)).rejects.toThrow("broken");
});

test("timeline: a burst is not a livelock, whatever its size and the events that it causes", async () => {
  const timeline = new VirtualTimeline();
  const messages = 30 * GENERATIONS_AT_STANDSTILL_MAX;
  let answered = 0;
  for (let message = 0; message < messages; message++) {
    timeline.schedule(7, () => timeline.schedule(7, () => answered++));
  }
  await timeline.runUntil(8);
  expect(answered).toBe(messages);
});

test("timeline: a chain of events without delay aborts the run, and a slow chain may continue", async () => {
  const timeline = new VirtualTimeline();
  const ring = (pauseMs: number) => () => void timeline.scheduleIn(pauseMs, ring(pauseMs));
  ring(STANDSTILL_MS)();
  await timeline.runUntil(10 * GENERATIONS_AT_STANDSTILL_MAX * STANDSTILL_MS);
  ring(STANDSTILL_MS / GENERATIONS_AT_STANDSTILL_MAX / 10)();
  await expect(timeline.runUntil(Number.MAX_SAFE_INTEGER)).rejects.toThrow("time stands still");
});
