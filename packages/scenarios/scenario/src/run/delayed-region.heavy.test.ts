// Reports of runs with a delayed region. The expected values follow from the delay and the timeline alone.
import { type Report, renderReportPage } from "@kvorum/report";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology, type TopologyInput } from "@kvorum/wan";
import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { runText } from "../testing/run-text.ts";
import { runScenario } from "./run-scenario.ts";

const LOAD = `
name: late
duration: 20s
probes: { timeToVisible: { ratePerSecond: 1 } }
workloads:
  - { clientRegion: us-east-1, ratePerSecond: 10, mix: { write: 100 }, keys: { prefix: a, count: 1 }, valueSizeBytes: 5000 }
  - { clientRegion: ap-south-1, ratePerSecond: 5, mix: { eventualRead: 100 }, keys: { prefix: a, count: 1 } }
`;
const PARTITION = `${LOAD}timeline: [{ at: 3s, fault: { kind: partition, a: ap-south-1 }, for: 6s }]`;

function topologyOf(replicationDelayMs: number, bandwidthBytesPerSecond = 10_000_000): TopologyInput {
  return {
    name: "late",
    primaryRegion: "us-east-1",
    regions: [
      { region: "us-east-1", datacenters: ["a"] },
      { region: "ap-south-1", datacenters: ["b"], replicationDelayMs },
    ],
    links: [{ a: "us-east-1", b: "ap-south-1", bandwidthBytesPerSecond }],
  };
}

function answerText({ answer = [] }: Report): string {
  return answer.map(({ text }) => text).join(" ");
}

test.each([
  [2_000, "2 s"],
  [600_000, "10 minutes"],
])("a delay of %i ms is named first, measured, and no episode", async (delayMs, text) => {
  const report = await runText(LOAD, topologyOf(delayMs));
  const late = report.regions.find(({ region }) => region === "ap-south-1");
  expect(answerText(report)).toMatch(new RegExp(`^Mumbai applies writes ${text} late, on purpose\\. From`));
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect([report.backlogs, report.saturation, late?.probesUnseen]).toEqual([[], [], 0]);
  const predictedMs = late?.visibility.find(({ predicted }) => predicted > 0.5)?.afterMs;
  for (const ms of [
    late?.replicationLagMs?.min,
    late?.replicationLagMs?.max,
    late?.timeToVisibleMs?.p50,
    predictedMs,
  ]) {
    expect((ms ?? 0) / delayMs).toBeCloseTo(1, 2);
  }
});

test("a partition that outlasts the delay is an episode that ends, and is not blamed for the delay", async () => {
  const bound = (below: number): string =>
    `{ metric: replicationLagMs, region: ap-south-1, percentile: max, below: ${below} }`;
  const report = await runText(`${PARTITION}\nexpectations: [${bound(500)}, ${bound(3_000)}]`, topologyOf(2_000));
  expect(report.checks[0]?.detail).toMatch(/at b, because of the deliberate delay of 2000 ms$/);
  expect(report.checks[1]?.detail).toMatch(/at b during the partition/);
  expect(report.backlogs).toMatchObject([{ fromMs: expect.closeTo(5_000, -3), toMs: expect.closeTo(9_400, -3) }]);
  expect(answerText(report)).toContain("Mumbai fell behind");
});

test("the chart of lag draws the region at its delay", async () => {
  const page = renderReportPage(await runText(LOAD, topologyOf(2_000)));
  const chart = /<figure>.*?<\/figure>/s.exec(page)?.[0] ?? "";
  const lines = [...chart.matchAll(/<th scope="row">([^<]*)<\/th>(?:<td>[^<]*<\/td>){2}<td>(\d+) ms/g)];
  expect(chart).toContain("Lag by region");
  expect(lines.map(([, label, maxMs]) => [label, Number(maxMs)])).toEqual([["ap-south-1", expect.closeTo(2_000, -1)]]);
});

test("the exposure of a fault does not count for one that ended less than the delay before", async () => {
  const timeline = `timeline:
  - { at: 2s, fault: { kind: partition, a: ap-south-1 }, for: 500ms }
  - { at: 6s, fault: { kind: partition, a: ap-south-1 }, for: 5s }`;
  const { recoveries = [] } = await runText(LOAD + timeline, topologyOf(15_000));
  const [first, second] = recoveries.filter(({ region }) => region === "ap-south-1");
  expect(first?.peakExposure?.ageMs).toBeLessThan(2_000);
  expect(second?.peakExposure?.ageMs).toBeGreaterThan(5_000);
});

test("a failover to the delayed region does not set it back", async () => {
  const report = await runText(
    `${LOAD}timeline: [{ at: 8s, fault: { kind: failover, to: ap-south-1 } }]`,
    topologyOf(5_000),
  );
  expect(report.recoveries?.find(({ region }) => region === "ap-south-1")).toMatchObject({
    catchUpMs: 0,
    fellBehind: false,
  });
  // Its learners get no entries while they become voters, with or without a delay.
  expect(report.backlogs?.filter(({ region, peakLagMs }) => region === "ap-south-1" && peakLagMs > 1_500)).toEqual([]);
});

test("only the demand overloads a link, and not the held entries", async () => {
  expect((await runText(PARTITION, topologyOf(60_000, 80_000))).saturation).toEqual([]);
  expect((await runText(LOAD, topologyOf(60_000, 30_000))).saturation).toHaveLength(1);
});

test("a sampled run is refused", async () => {
  await expect(runText(`${LOAD}scale: 10`, topologyOf(2_000))).rejects.toThrow("deliberate delay of ap-south-1");
});

test("an interrupted run does not wait for the delay, and does not pass", async () => {
  await using cluster = await createSimCluster({
    topology: createTopology(topologyOf(600_000), { source: "test" }),
    seed: 1,
  });
  const interrupt = new AbortController();
  const report = await runScenario({
    scenario: loadScenario(LOAD),
    cluster,
    command: "",
    version: "0.0.0",
    signal: interrupt.signal,
    onProgress: () => (cluster.clock.nowMs() > 60_000 ? interrupt.abort() : undefined),
  });
  expect(cluster.clock.nowMs()).toBeLessThan(70_000);
  expect(report.verdict).toBe("failed");
});
