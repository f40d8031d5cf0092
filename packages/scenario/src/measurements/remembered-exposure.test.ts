import { mustExist } from "@kvorum/base";
import { createSimCluster } from "@kvorum/cluster/emulated";
import { findPreset } from "@kvorum/wan";
import { beforeAll, expect, test } from "vitest";
import type { Report } from "../report/report.ts";
import { loadScenario } from "../run/load-scenario.ts";
import { runScenario } from "../run/run-scenario.ts";

/** Singapore is partitioned; then the leader, which is its source, dies and stays down. */
const SCENARIO = loadScenario(`
name: nobody-knows
duration: 4s
workloads:
  - clientRegion: us-east4
    ratePerSecond: 40
    mix: { write: 100 }
    keys: { count: 5 }
timeline:
  - at: 1s
    fault: { kind: partition, a: asia-southeast1 }
    for: 3s
  - at: 1500ms
    fault: { kind: kill, target: us-east4-a }
    for: 2500ms
`);

async function runOnce(): Promise<Report> {
  const topology = mustExist(findPreset("deploy"), "the preset deploy");
  await using cluster = await createSimCluster({ topology, seed: 1, regionLeaseMs: null });
  return await runScenario({ scenario: SCENARIO, cluster, command: "kvorum run x.yaml", version: "0.0.0" });
}

/** Five seconds of virtual time can take long on a busy machine. */
const TIMEOUT_MS = 60_000;

let report: Report;
beforeAll(async () => {
  report = await runOnce();
}, TIMEOUT_MS);

function pointsOf(region: string, fromMs: number): Report["series"]["exposure"][number]["points"] {
  const { points } = mustExist(
    report.series.exposure.find((row) => row.region === region),
    region,
  );
  return points.filter(({ atMs }) => atMs >= fromMs && atMs < 3_900);
}

test("RememberedExposure: a partitioned region's exposure is still reported after its source voter has died", () => {
  const points = pointsOf("asia-southeast1", 1_300);
  const [firstBound] = points.filter(({ bytes }) => bytes === null);
  expect(firstBound?.atMs).toBeGreaterThan(1_500);
  expect(points.filter(({ bytes }) => bytes === null).length).toBeGreaterThan(5);
  for (const [i, point] of points.slice(1).entries()) {
    const before = mustExist(points[i], "a point before");
    expect(point.entries).toBeGreaterThanOrEqual(before.entries);
    // Its oldest missing entry stays the same, and ages with the clock.
    expect((point.ageMs ?? 0) - (before.ageMs ?? 0)).toBeCloseTo(point.atMs - before.atMs, 0);
  }
});

test("RememberedExposure: a region that pulls from another voter is reported with that voter's data", () => {
  const points = pointsOf("europe-west3", 3_500);
  expect(points.length).toBeGreaterThan(2);
  expect(points.every(({ bytes, entries }) => bytes !== null && entries < 20)).toBe(true);
});
