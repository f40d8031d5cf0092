// What reports say about faults that need several voters: a change of source, a demotion and a leadership transfer.
import { loadScenario, type Report, runScenario } from "@kvorum/scenario";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";

async function run(seed: number, link: object, scenario: object): Promise<Report> {
  const regions = [
    { region: "near", datacenters: ["near-a", "near-b", "near-c"] },
    { region: "far", datacenters: ["far-a", "far-b"] },
  ];
  const links = [{ a: "near", b: "far", rttMs: 100, ...link }];
  const topology = createTopology({ name: "two", primaryRegion: "near", regions, links }, { source: "test" });
  await using cluster = await createSimCluster({ topology, seed });
  const loaded = loadScenario(JSON.stringify({ name: "two", ...scenario }));
  return await runScenario({ scenario: loaded, cluster, seed, command: "", version: "test" });
}

function workload(ratePerSecond: number, mix: object, fields: object = {}): object {
  return { clientRegion: "near", ratePerSecond, arrivals: "fixed", mix, keys: { count: 10_000 }, ...fields };
}

test.for([1, 2, 3])(
  "report: strong reads do not delay the demotion after a planned failover (seed %i)",
  async (seed) => {
    const report = await run(
      seed,
      {},
      {
        phases: [
          { name: "failover", duration: "8s" },
          { name: "after", duration: "4s" },
        ],
        workloads: [workload(10, { write: 100 }), workload(40, { strongRead: 100 })],
        timeline: [{ at: "1s", fault: { kind: "failover", to: "far" } }],
      },
    );
    const lag = report.phases[1]?.regions.find(({ region }) => region === "near")?.replicationLagMs;
    // 40 writes reach three datacenters, after half a round trip.
    expect(lag?.count).toBeGreaterThanOrEqual(114);
    expect(lag?.max).toBeLessThan(100);
    expect(report.regions.find(({ region }) => region === "near")?.catchUpMs).toBeLessThan(700);
  },
);

test.for([
  { seed: 1, bandwidthBytesPerSecond: 200_000, rttMs: 230, load: 0.5 },
  { seed: 2, bandwidthBytesPerSecond: 200_000, rttMs: 300, load: 0.7 },
  { seed: 3, bandwidthBytesPerSecond: 100_000, rttMs: 230, load: 0.6 },
  { seed: 4, bandwidthBytesPerSecond: 400_000, rttMs: 150, load: 0.8 },
  { seed: 5, bandwidthBytesPerSecond: 200_000, rttMs: 230, load: 1.5 },
])("report: a catch-up with a change of source is saturated only by demand ($load of the link)", async (point) => {
  const { seed, load, ...link } = point;
  const { saturation, links } = await run(seed, link, {
    duration: "20s",
    workloads: [workload((load * link.bandwidthBytesPerSecond) / 4_100, { write: 100 }, { valueSizeBytes: 4_000 })],
    timeline: [{ at: "1s", for: "12s", fault: { kind: "partition", a: "far" } }],
  });
  const sources = links.filter(({ from, to, bytes = 0 }) => from.startsWith("near") && to === "far-a" && bytes > 1e5);
  expect(sources.length).toBeGreaterThan(1);
  expect(saturation).toHaveLength(load > 1 ? 1 : 0);
});

// With the last three seeds, a pause that ends once each voter has caught up is too short.
test.for([1, 2, 8, 11, 18])("report: a rolling restart costs no election timeout (seed %i)", async (seed) => {
  const report = await run(
    seed,
    {},
    {
      duration: "4s",
      workloads: [workload(50, { write: 100 }, { arrivals: "poisson" })],
      timeline: [{ at: `${1_000 + 13 * seed}ms`, fault: { kind: "rolling-restart" } }],
    },
  );
  expect(report.faults).toMatchObject([{ failure: null }]);
  expect(report.regions.find(({ region }) => region === "near")?.writeMs?.max).toBeLessThan(250);
});
