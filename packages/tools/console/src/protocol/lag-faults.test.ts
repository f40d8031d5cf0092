import { expect, test } from "vitest";
import { SCENE } from "../page/testing/staged-updates.ts";
import { lagFaultsOf } from "./lag-faults.ts";
import type { SceneDatacenter } from "./scene.ts";

const [A, B] = ["asia-southeast1-a", "asia-southeast1-b"];

function faultsWith(changes: Readonly<Record<string, Partial<SceneDatacenter>>>, scene = SCENE) {
  return lagFaultsOf({
    ...scene,
    datacenters: scene.datacenters.map((one) => ({ ...one, ...changes[one.datacenter] })),
  });
}

test("lagFaultsOf: a region's lag is one fault", () => {
  expect(faultsWith({ [A]: { lag: "pause" }, [B]: { lag: "pause" } })).toEqual([
    { description: "Singapore: replication paused", datacenters: [A, B] },
  ]);
});

test("lagFaultsOf: a region's fault includes its datacenter that is down", () => {
  expect(faultsWith({ [A]: { state: "gone", lagEntries: null }, [B]: { lag: 2_000 } })).toEqual([
    { description: "Singapore: replication delayed by 2 s", datacenters: [A, B] },
  ]);
});

test("lagFaultsOf: a lag that the region does not share is named by its datacenter", () => {
  expect(faultsWith({ [B]: { lag: "pause" } })).toEqual([
    { description: `${B}: replication paused`, datacenters: [B] },
  ]);
});

test("lagFaultsOf: the lag of the primary region is said to have no effect", () => {
  const [fault] = faultsWith(
    { [A]: { lag: "pause" }, [B]: { lag: "pause" } },
    { ...SCENE, primaryRegion: "asia-southeast1" },
  );
  expect(fault?.description).toBe("Singapore: replication paused (no effect while primary)");
});
