import { expect, test } from "vitest";
import type { Scene } from "../../protocol/scene.ts";
import { SCENE } from "../testing/staged-updates.ts";
import { behindOf, headlineOf } from "./place-labels.ts";

function singaporeAged(ageMs: number | null): Scene {
  return {
    ...SCENE,
    regions: SCENE.regions.map((one) => (one.region === "asia-southeast1" ? { ...one, ageMs } : one)),
  };
}

test("headlineOf: names the primary region and its followers", () => {
  expect(headlineOf(SCENE)).toBe("Virginia takes the writes, Frankfurt and Singapore follow.");
});

test.for([
  [["one"], "Frankfurt, Singapore and one follow"],
  [["one", "two"], "4 regions follow"],
] as const)("headlineOf: names up to three regions of a group, and counts more: %j", ([added, clause]) => {
  const learners = SCENE.datacenters.filter(({ part }) => part === "learner");
  const scene: Scene = {
    ...SCENE,
    regions: [...SCENE.regions, ...added.map((region) => ({ region, ageMs: 50, lagEntries: 0 }))],
    datacenters: [...SCENE.datacenters, ...added.flatMap((region) => learners.map((one) => ({ ...one, region })))],
  };
  expect(headlineOf(scene)).toBe(`Virginia takes the writes, ${clause}.`);
});

test("headlineOf: a stale region is shown as lagging", () => {
  expect(headlineOf(singaporeAged(8_000))).toBe(
    "Virginia takes the writes, Frankfurt follows. Singapore falls behind.",
  );
});

test("headlineOf: without a leader, writes are unavailable", () => {
  expect(headlineOf({ ...SCENE, leader: null })).toBe("Writes are unavailable: Virginia has no leader.");
});

test("headlineOf: a leader without the region lease takes no writes", () => {
  const fenced = { ...SCENE, isFenced: true };
  expect(headlineOf(fenced)).toMatch(/^Writes are unavailable: Virginia does not reach/);
  expect(behindOf(fenced, "us-east4")).toMatchObject({ description: "refuses writes", isMuch: true });
});

test("behindOf: a deliberate delay is named, unless the region is further behind", () => {
  const labelAt = (ageMs: number) =>
    behindOf({ ...SCENE, regions: SCENE.regions.map((one) => ({ ...one, ageMs, delay: 8_000 })) }, "asia-southeast1");
  expect(labelAt(8_300)).toMatchObject({
    description: expect.stringMatching(/^8.* s late on purpose$/),
    isMuch: false,
  });
  expect(labelAt(12_000)).toMatchObject({ description: expect.stringMatching(/^age ≤12/), isMuch: true });
});

test("behindOf: a region that lacked nothing at the last poll shows the lag of its writes, and claims no freshness", () => {
  const idle = singaporeAged(0);
  const written = { ...idle, regions: idle.regions.map((one) => ({ ...one, lagMs: 112 })) };
  const labels = [written, idle].map((scene) => behindOf(scene, "asia-southeast1").description);
  expect(labels).toEqual(["lag 112 ms", "no backlog"]);
});

test("behindOf: the lag of an unreachable region is unknown", () => {
  expect(behindOf(singaporeAged(null), "asia-southeast1")).toMatchObject({ description: "lag unknown", isMuch: true });
});

test("headlineOf: datacenters that are starting are no outage, unless another one has failed", () => {
  const datacenters = SCENE.datacenters.map((one) => ({ ...one, state: "starting" }) as const);
  const starting: Scene = { ...singaporeAged(null), leader: null, datacenters };
  expect(headlineOf(starting)).toBe("The cluster is starting…");
  expect(behindOf(starting, "asia-southeast1")).toMatchObject({ description: "starting", isMuch: false });
  const failed = datacenters.map((one, i) => (i === 0 ? ({ ...one, state: "gone" } as const) : one));
  expect(headlineOf({ ...starting, datacenters: failed })).toMatch(/^Writes are unavailable/);
});

test("headlineOf: a voter that does not answer may be the leader, so no outage is claimed", () => {
  const datacenters = SCENE.datacenters.map((one) => ({ ...one, part: "voter", state: "silent" }) as const);
  const scene: Scene = { ...SCENE, leader: null, datacenters };
  expect(headlineOf(scene)).toBe("No leader is known: a voter in Virginia does not answer.");
  expect(behindOf(scene, "us-east4").description).toBe("leader unknown");
});

test.for([0, 60_000, null])("headlineOf: a paused region of age %s neither follows nor falls behind", (ageMs) => {
  const regions = SCENE.regions.map((one) =>
    one.region === "asia-southeast1" ? ({ ...one, ageMs, delay: "pause" } as const) : one,
  );
  const scene = { ...SCENE, regions };
  expect(headlineOf(scene)).toBe("Virginia takes the writes, Frankfurt follows. Replication is paused in Singapore.");
  expect(behindOf(scene, "asia-southeast1")).toMatchObject({ description: "replication paused", isMuch: false });
});

test.for([
  ["gone", "Singapore is down.", "down"],
  ["paused", "Singapore does not answer.", "unresponsive"],
] as const)("headlineOf: a region whose processes are %s does not fall behind", ([state, sentence, description]) => {
  const datacenters = SCENE.datacenters.map((one) => (one.region === "asia-southeast1" ? { ...one, state } : one));
  const scene = { ...singaporeAged(null), datacenters };
  expect(headlineOf(scene)).toBe(`Virginia takes the writes, Frankfurt follows. ${sentence}`);
  expect(behindOf(scene, "asia-southeast1").description).toBe(description);
});

test("headlineOf: a lost majority is given as the reason for having no leader", () => {
  const datacenters = SCENE.datacenters.map((one, i) => (i < 2 ? ({ ...one, state: "gone" } as const) : one));
  expect(headlineOf({ ...SCENE, leader: null, datacenters })).toBe(
    "Writes are unavailable: Virginia has no leader, because 1 of 3 voters is up and it needs a majority.",
  );
});
