import { formatReportTable, type Report, reportSchema } from "@kvorum/report";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { runScenario } from "./run-scenario.ts";

const TOPOLOGY = createTopology(
  {
    name: "pair",
    primaryRegion: "west",
    regions: ["west", "east"].map((region) => ({ region, datacenters: [`${region}-a`] })),
    links: [{ a: "west", b: "east", rttMs: 40, bandwidthBytesPerSecond: 100_000 }],
  },
  { source: "test" },
);

async function run(ratePerSecond: number, more = ""): Promise<Report> {
  const scenario = loadScenario(`
name: thin
duration: 6s
workloads:
  - { clientRegion: west, ratePerSecond: ${ratePerSecond}, arrivals: fixed, mix: { write: 100 }, keys: { count: 5 }, valueSizeBytes: 10000 }
${more}`);
  await using cluster = await createSimCluster({ topology: TOPOLOGY, seed: 1, regionLeaseMs: null });
  return await runScenario({ scenario, cluster, command: "", version: "0.0.0" });
}

test("saturation: an overloaded link is reported first, with the growth of lag", async () => {
  const report = reportSchema.parse(await run(14));
  expect(report.saturation).toMatchObject([{ from: "west-a", to: "east-a", utilizationPercent: 100 }]);
  // 10 of 14 writes a second get through, so the oldest pending one ages by 4/14 s per second.
  expect(Math.abs((report.saturation?.[0]?.lagGrowthMsPerSecond ?? 0) - 290)).toBeLessThan(30);
  expect(formatReportTable(report, { color: false, width: 200, details: false })).toMatch(
    /^East fell behind from .* until the end, by up to \d+ ms, while its link was full\.\n.*no steady state: lag grows by \d+ ms per second/,
  );
});

test("saturation: a half-full link has a steady state, and its traffic is usable in expectations", async () => {
  const { saturation, checks } = await run(
    5,
    `expectations:
  - { metric: link.utilizationPercent, from: west, to: east, near: { value: 52, within: 4 } }
  - { metric: link.bytes, from: west-a, to: east, phase: measure, near: { value: 310000, within: 20000 } }
  - { metric: link.bytesPerSecond, from: east, to: west, above: 10000 }`,
  );
  expect(saturation).toEqual([]);
  expect(checks.filter(({ ok }) => !ok).map(({ name }) => name)).toEqual(["east → west link.bytesPerSecond > 10000"]);
});

test("saturation: a link that is full while a replica catches up is not saturated", async () => {
  const report = await run(7, "timeline: [{ at: 0s, for: 2s, fault: { kind: partition, a: east } }]");
  expect(report.links.find(({ from }) => from === "west-a")?.utilizationPercent).toBeGreaterThan(45);
  expect(report.saturation).toEqual([]);
});
