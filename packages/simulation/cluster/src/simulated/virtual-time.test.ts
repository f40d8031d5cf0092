import { expect, test } from "vitest";
import { VirtualTime } from "./virtual-time.ts";

test("conducted time: advances only to the given instant, even if a later one is awaited", async () => {
  const time = new VirtualTime();
  await time.conduct(10);
  let woken = 0;
  const sleeping = time.sleepUntil(50).then(() => {
    woken = time.clock.now();
  });
  await time.conduct(49);
  expect([time.clock.now(), woken]).toEqual([49, 0]);
  await time.conduct(50);
  await sleeping;
  expect([time.clock.now(), woken]).toEqual([50, 50]);
});

test("conducted time: advances when nothing is awaited, and a callback can halt it", async () => {
  const time = new VirtualTime();
  await time.conduct(1);
  const seen: number[] = [];
  const { timeline } = time.clock;
  timeline.schedule(20, () => time.halt(21));
  timeline.schedule(21, () => seen.push(21));
  timeline.schedule(22, () => seen.push(22));
  await time.conduct(100);
  expect([time.clock.now(), seen]).toEqual([21, [21]]);
});
