import { expect, test } from "vitest";
import { createQuickFlush } from "./flush.ts";

test("quick flush: a disk that becomes slow blocks the event loop once, and flushes inline again when it recovers", async () => {
  const durationsMs = [0.2, 0.2, 30, 30, 0.2, 0.2];
  const places: string[] = [];
  let nowMs = 0;
  const take = (place: string): void => {
    nowMs += durationsMs[places.length] ?? 0;
    places.push(place);
  };
  const flush = createQuickFlush({
    inPlace: () => take("loop"),
    onThread: async () => take("thread"),
    nowMs: () => nowMs,
  });
  while (places.length < durationsMs.length) {
    await flush(0);
  }
  expect(places).toEqual(["thread", "loop", "loop", "thread", "thread", "loop"]);
});
