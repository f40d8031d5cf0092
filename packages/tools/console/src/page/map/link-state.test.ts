import type { LinkChange } from "@kvorum/wan";
import { expect, test } from "vitest";
import { TOPOLOGY } from "../testing/staged-updates.ts";
import { describeLinkState, linkStateOf } from "./link-state.ts";

const wordsFor = (...changes: readonly LinkChange[]): string =>
  describeLinkState(linkStateOf(changes, TOPOLOGY, { a: "us-east4", b: "asia-southeast1" }), {
    a: { name: "Virginia" },
    b: { name: "Singapore" },
  });

test("linkStateOf: an unchanged link has no label", () => {
  expect(wordsFor({ from: "us-east4", to: "europe-west3", bothWays: true, partitioned: true })).toBe("");
});

test("linkStateOf: a region that is cut off has lost each of its links", () => {
  expect(wordsFor({ from: "asia-southeast1", to: null, bothWays: true, partitioned: true })).toBe("cut");
});

test("linkStateOf: a one-way cut shows its direction, and two of them are a full cut", () => {
  const there: LinkChange = { from: "us-east4", to: "asia-southeast1", bothWays: false, partitioned: true };
  const back: LinkChange = { from: "asia-southeast1", to: "us-east4", bothWays: false, partitioned: true };
  expect(wordsFor(there)).toBe("cut → Singapore");
  expect(wordsFor(back)).toBe("cut → Virginia");
  expect(wordsFor(there, back)).toBe("cut");
});

test("linkStateOf: an isolated datacenter partly cuts its region's links", () => {
  expect(wordsFor({ from: "us-east4-a", to: null, bothWays: true, partitioned: true })).toBe("partly cut");
});

test("linkStateOf: latency, loss and a bandwidth limit are shown together", () => {
  const link = { from: "us-east4", to: "asia-southeast1", bothWays: true };
  expect(wordsFor({ ...link, rttMs: 1_000 }, { ...link, lossPercent: 5, bandwidthBytesPerSecond: 10_000 })).toBe(
    "1 s, 5 % lost, 10 kB/s",
  );
});
