import { expect, test } from "vitest";
import { ClusterClock } from "./cluster-clock.ts";

test("ClusterClock: advances at the reported speed between two updates", () => {
  const clock = new ClusterClock();
  clock.sync({ atMs: 5_000, speed: 0.1 }, 100);
  expect(clock.at(1_100)).toBe(5_100);
});

test("ClusterClock: does not advance while paused", () => {
  const clock = new ClusterClock();
  clock.sync({ atMs: 5_000, speed: 0 }, 100);
  expect(clock.at(9_000)).toBe(5_000);
  expect(clock.isRunning).toBe(false);
});

test("ClusterClock: waits for a slow cluster, and goes back only after a restart", () => {
  const clock = new ClusterClock();
  clock.sync({ atMs: 1_000, speed: 1 }, 0);
  expect(clock.at(100)).toBe(1_100);
  clock.sync({ atMs: 1_050, speed: 1 }, 100);
  expect(clock.at(120)).toBe(1_100);
  expect(clock.at(200)).toBe(1_150);
  clock.restart();
  clock.sync({ atMs: 300, speed: 1 }, 200);
  expect(clock.at(200)).toBe(300);
});
