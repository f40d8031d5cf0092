import { expect, test } from "vitest";
import { Gate } from "../timeline/gate.ts";
import { VirtualTimeline } from "../timeline/timeline.ts";
import { VirtualClock } from "../timeline/virtual-clock.ts";
import { DatacenterClock } from "./datacenter-clock.ts";

function gateOn(timeline: VirtualTimeline): Gate {
  return new Gate((callback) => void timeline.schedule(timeline.nowMs, callback));
}

test("gate: callbacks due while it is shut run in order when it opens, and never once it is gone", async () => {
  const timeline = new VirtualTimeline();
  const seen: string[] = [];
  const gate = gateOn(timeline);
  const enter = (atMs: number, name: string): void =>
    void timeline.schedule(atMs, () => gate.enter(() => seen.push(`${name} at ${timeline.nowMs}`)));
  timeline.schedule(1, () => gate.shut());
  enter(2, "timer");
  enter(3, "message");
  timeline.schedule(10, () => gate.open());
  enter(11, "on time");
  timeline.schedule(12, () => gate.close());
  enter(13, "too late");
  await timeline.runUntil(20);
  expect(seen).toEqual(["timer at 10", "message at 10", "on time at 11"]);
});

test("clock: a timer fires by its own clock, regardless of true time", async () => {
  const trueClock = new VirtualClock();
  const { timeline } = trueClock;
  const clock = new DatacenterClock(trueClock, { monotonicOffsetMs: 5000, wallOffsetMs: -70, driftShare: 0.01 });
  const start = clock.now();
  const rung: number[] = [];
  for (const afterMs of [0, 1, 12.5, 1010]) {
    const at = clock.now();
    clock.callAt(at, () => rung.push(clock.now() - at));
    clock.callAt(at, () => rung.push(clock.now() - at))();
    await timeline.runUntil(timeline.nowMs + afterMs);
  }
  expect(rung.every((lateMs) => lateMs >= 0 && lateMs < 1.02)).toBe(true);
  expect(rung).toHaveLength(4);
  expect(clock.now() - start).toBeCloseTo(timeline.nowMs * 1.01, 6);
});

test("clock: setting the wall clock leaves the monotonic one alone", () => {
  const clock = new DatacenterClock(new VirtualClock());
  const [monotonic, wall] = [clock.now(), clock.wallNow()];
  clock.setWall(-60_000);
  expect([clock.now() - monotonic, clock.wallNow() - wall]).toEqual([0, -60_000]);
});
