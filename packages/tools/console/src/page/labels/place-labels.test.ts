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

test("headlineOf: a stale region is shown as lagging", () => {
  expect(headlineOf(singaporeAged(8_000))).toBe(
    "Virginia takes the writes, Frankfurt follows. Singapore falls behind.",
  );
});

test("headlineOf: without a leader, writes are unavailable", () => {
  expect(headlineOf({ ...SCENE, leader: null })).toBe("Writes are unavailable: Virginia has no leader.");
});

test("behindOf: the lag of an unreachable region is unknown", () => {
  expect(behindOf(singaporeAged(null), "asia-southeast1")).toEqual({ description: "lag unknown", isMuch: true });
});
