import type { LinkChange } from "@kvorum/wan";
import { expect, test } from "vitest";
import { SCENE } from "../testing/staged-updates.ts";
import { describeConditions, linkFaultAt } from "./place-faults.ts";

const ALONE: LinkChange = { from: "us-east4-b", to: null, bothWays: true };

test("linkFaultAt: a datacenter that is cut off is marked, and its neighbour is not", () => {
  const scene = { links: [{ ...ALONE, partitioned: true }] };
  expect(linkFaultAt(scene, "us-east4-b")).toBe("cut");
  expect(linkFaultAt(scene, "us-east4-a")).toBeNull();
});

test("linkFaultAt: slow or lossy links are weak", () => {
  expect(linkFaultAt({ links: [{ ...ALONE, lossPercent: 20 }] }, "us-east4-b")).toBe("weak");
});

test("describeConditions: a slow disk and degraded links are listed after the state", () => {
  const [, voter] = SCENE.datacenters;
  const scene = { ...SCENE, links: [{ ...ALONE, rttMs: 300 }] };
  expect(voter && describeConditions({ ...voter, flushMs: 200 }, scene)).toBe("up, degraded links, slow disk");
});

test("describeConditions: a lag is no condition in the primary region", () => {
  const conditions = SCENE.datacenters.map((one) => describeConditions({ ...one, lag: "pause" }, SCENE));
  expect([conditions[0], conditions.at(-1)]).toEqual(["up", "up, replication paused"]);
});
