import { expect, test } from "vitest";
import type { Leg } from "../../protocol/update.ts";
import { readRecord, versionOf, writeRecord } from "../testing/action-records.ts";
import { TOPOLOGY } from "../testing/staged-updates.ts";
import { latestPaths, showLegs } from "./latest-paths.ts";
import { layoutMap } from "./map-layout.ts";

const LEGS: readonly Leg[] = [
  { from: "asia-southeast1", to: "asia-southeast1-a", what: "asks", sentAtMs: 1_000, arrivedAtMs: 1_000.5 },
  { from: "asia-southeast1-a", to: "us-east4-a", what: "forwards", sentAtMs: 1_001, arrivedAtMs: 1_111 },
  { from: "us-east4-a", to: "asia-southeast1-a", what: "answers", sentAtMs: 1_112, arrivedAtMs: 1_222 },
];

test("latestPaths: each client's last operation, and none while that has no path", () => {
  const write = { ...writeRecord(versionOf("v2", { index: 2 }), 900), legs: LEGS };
  const read = { ...readRecord(versionOf("v1", { index: 1 }), 1_300), legs: LEGS };
  expect(latestPaths({ records: [write, read], lost: [] })).toMatchObject([
    { client: "a", warning: null },
    { client: "b", warning: "stale" },
  ]);
  const inFlight = { id: 2_000, atMs: 2_000, act: write.act, ended: null };
  expect(latestPaths({ records: [write, inFlight], lost: [] })).toEqual([]);
});

test("showLegs: legs are drawn in sequence, and a WAN leg shows its duration and direction", () => {
  const shown = showLegs(LEGS, layoutMap(TOPOLOGY, { width: 940, height: 440 }));
  expect(shown.map(({ label }) => label?.text ?? null)).toEqual([null, "← 110 ms", "110 ms →"]);
  const [, there, back] = shown;
  expect(back?.beginsAfterMs).toBeGreaterThanOrEqual((there?.beginsAfterMs ?? 0) + (there?.lastsMs ?? 0));
});
