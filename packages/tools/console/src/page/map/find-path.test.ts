import { expect, test } from "vitest";
import { TOPOLOGY } from "../testing/staged-updates.ts";
import { findPath } from "./find-path.ts";
import { layoutMap } from "./map-layout.ts";

const LAYOUT = layoutMap(TOPOLOGY, { width: 940, height: 440 });

test("findPath: it begins at one datacenter and ends at the other", () => {
  const spots = LAYOUT.regions.flatMap(({ datacenters }) => datacenters);
  const arc = findPath(LAYOUT, "asia-southeast1-b", "us-east4-c");
  for (const [share, name] of [
    [0, "asia-southeast1-b"],
    [1, "us-east4-c"],
  ] as const) {
    const spot = spots.find(({ datacenter }) => datacenter === name);
    expect(arc?.pointAt(share).x).toBeCloseTo(spot?.x ?? 0, 0);
    expect(arc?.pointAt(share).y).toBeCloseTo(spot?.y ?? 0, 0);
  }
});

test("findPath: opposite directions use separate lanes of the link", () => {
  const [there, back] = [findPath(LAYOUT, "us-east4", "europe-west3"), findPath(LAYOUT, "europe-west3", "us-east4")];
  const [a, b] = [there?.pointAt(0.4), back?.pointAt(0.6)];
  expect(Math.hypot((a?.x ?? 0) - (b?.x ?? 0), (a?.y ?? 0) - (b?.y ?? 0))).toBeCloseTo(7, 0);
});

test("findPath: null for a place that is not on the map", () => {
  expect(findPath(LAYOUT, "us-east4", "elsewhere")).toBeNull();
});
