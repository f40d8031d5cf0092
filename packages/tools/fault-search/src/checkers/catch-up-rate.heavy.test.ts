import { mustExist } from "@kvorum/base";
import { DEFAULT_SETTINGS } from "@kvorum/replica";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { SimulatedWorld } from "../world/world.ts";
import { checkCatchUpRate } from "./catch-up-rate.ts";

test("checkCatchUpRate: a healthy cluster passes, although it elects a leader while the backlog is written", async () => {
  const topology = mustExist(findPreset("three-continents"), "the preset");
  const world = new SimulatedWorld({ seed: 1, topology, clocks: {}, settings: DEFAULT_SETTINGS }, {}, () => undefined);
  const { cluster, time, timeline, probes } = world;
  for (const node of cluster.datacenters) {
    void node.start();
  }
  await time.runUntil(5_000);
  // The leader steps down just after the check has begun.
  for (const follower of cluster.datacenters.filter(({ status }) => status?.role === "follower")) {
    follower.pause();
    timeline.scheduleIn(1_700, () => follower.resume());
  }
  await time.runUntil(5_700);
  expect(await checkCatchUpRate(world)).toEqual([]);
  expect(probes.hits).toMatchObject({ leadership_lost: 1, catch_up_rate_checked: 1 });
});
