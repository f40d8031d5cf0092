import { expect, test } from "vitest";
import { renderReportPage } from "../../../packages/scenarios/report/src/html/report-page.ts";
import { loadScenario } from "../../../packages/scenarios/scenario/src/loading/parse-scenario.ts";
import { compareEpisodes } from "../../../packages/scenarios/scenario/src/testing/compare-episodes.ts";
import { expectedArrivals } from "../../../packages/scenarios/scenario/src/workload/arrivals.ts";
import { runText } from "./sampling/run-text.ts";

const PAIR = {
  name: "pair",
  primaryRegion: "west",
  regions: ["west", "east"].map((region) => ({ region, datacenters: [`${region}-a`] })),
  links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 1_000_000 }],
};
const WRITES = {
  clientRegion: "west",
  ratePerSecond: 50,
  mix: { write: 100 },
  keys: { count: 1_000 },
  valueSizeBytes: 10_000,
};

function textOf(fields: object, workload: object = {}): string {
  return JSON.stringify({ name: "scaled", workloads: [{ ...WRITES, arrivals: "fixed", ...workload }], ...fields });
}

function expectWithinATenth(found: unknown, expected: unknown): void {
  expect(Math.abs(Number(found) / Number(expected) - 1), `${found} for ${expected}`).toBeLessThan(0.1);
}

const READS = { clientRegion: "east", ratePerSecond: 1_000, mix: { eventualRead: 100 } };
const FAST = { ...PAIR, links: [{ a: "west", b: "east", rttMs: 200 }] };
const east = <Row extends { region: string }>(rows: readonly Row[] | undefined) =>
  rows?.find(({ region }) => region === "east") ?? expect.unreachable();

test("sampling: a partition's lag, catch-up, data at risk and stale reads are those of a fluid queue", {
  tags: ["full"],
}, async () => {
  const keys = { count: 10_000 };
  const report = await runText(
    textOf({
      phases: ["cut", "healed", "after"].map((name) => ({ name, duration: "100s" })),
      scale: 50,
      timeline: [{ at: "0s", for: "100s", fault: { kind: "partition", a: "east" } }],
      workloads: [
        { ...WRITES, keys },
        { ...READS, keys },
      ],
    }),
    PAIR,
  );
  const { catchUpMs, peakLagMs, peakExposure } = east(report.recoveries);
  // 50 MB drain at 1 − 0.5 MB/s.
  expectWithinATenth(catchUpMs, 102_000);
  expectWithinATenth(peakLagMs, 100_000);
  expectWithinATenth(peakExposure?.bytes, 50e6);
  // The mean of 1 − exp(−x) for x from 0 to 5,000 / 10,000.
  const { stale, reads } = east(report.phases[0]?.regions).staleReads;
  expectWithinATenth(stale / reads, 0.213);
  expectWithinATenth(reads, 100_000);
  expect(report.saturation).toEqual([]);
  expect(compareEpisodes(report)).toEqual([]);
  expectWithinATenth(east(report.backlogs).toMs, 202_000);
  expectWithinATenth(east(report.backlogs).peakLagMs, 100_000);
  expect(renderReportPage(report)).toMatch(/catchUpMs" data-value="[\d.]+">[\d.]+ s ±\d+%/);
});

test("sampling: a forced failover loses the backlog of the skipped time", { tags: ["full"] }, async () => {
  const timeline = [
    { at: "200s", fault: { kind: "kill", target: "west" } },
    { at: "201s", fault: { kind: "failover", to: "east", force: true } },
  ];
  const report = await runText(textOf({ duration: "260s", scale: 50, timeline }, { ratePerSecond: 150 }), PAIR);
  // The link carries 99 of 150 writes a second.
  expectWithinATenth(report.saturation?.[0]?.lagGrowthMsPerSecond, 340);
  expect(report.recoveries?.find(({ region }) => region === "west")?.catchUpMs).toBeNull();
  expectWithinATenth(report.durability.lost, 200 * 51);
  expectWithinATenth(report.failovers[0]?.certificate?.spanMs, 68_000);
});

test("sampling: an expectation passes only if its whole range does", async () => {
  const expectations = [6_000, 3_000, 1_000].map((atMost) => ({
    metric: "operations.succeeded",
    region: "west",
    atMost,
  }));
  const { checks, warnings } = await runText(textOf({ duration: "60s", scale: 10, expectations }), PAIR);
  expect(checks.slice(0, 3)).toMatchObject([
    { ok: true },
    { ok: false, detail: expect.stringContaining("the sample cannot decide") },
    { ok: false, detail: expect.stringContaining("which misses") },
  ]);
  expect(warnings).toEqual([expect.stringMatching(/^Sampled run: .* of 60.0 s were simulated/)]);
});

test("sampling: a wiped replica needs the time that the full size of the preloaded data takes", async () => {
  const topology = { ...PAIR, links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 20_000_000 }] };
  const timeline = [{ at: "1s", fault: { kind: "wipe", target: "east-a" } }];
  const workload = { keys: { count: 100_000 }, ratePerSecond: 20, preload: true };
  const { recoveries } = await runText(textOf({ duration: "65s", timeline }, workload), topology);
  // 1 GB at 20 − 0.2 MB/s.
  expectWithinATenth(east(recoveries).catchUpMs, 50_700);
  expect(east(recoveries).neededSnapshot).toBe(true);
});

test("sampling: many keys and a large preload alone leave a run exact", async () => {
  const report = await runText(
    textOf({ duration: "4s" }, { keys: { count: 1e9, distribution: "zipf" }, preload: true }),
    FAST,
  );
  expect([report.scale, report.uncertainty, report.warnings]).toEqual([undefined, undefined, undefined]);
  expect(report.durability.acknowledged).toBe(200);
});

test("sampling: the reads that are left out still use the CPU", async () => {
  const machine = { writeCpuMs: 1, readCpuMs: 0.2, cpuBytesPerSecond: 1e12, flushMs: 0.3, diskBytesPerSecond: 1e9 };
  const run = (ratePerSecond: number) =>
    runText(textOf({ duration: "30s", scale: 50, workloads: [{ ...READS, ratePerSecond, keys: { count: 9 } }] }), {
      ...FAST,
      machine,
    });
  const [fits, overloaded] = [await run(3_000), await run(6_000)];
  expectWithinATenth(fits.machines?.find((it) => it.datacenter === "east-a")?.utilizationPercent, 60);
  expect(fits.saturation).toEqual([]);
  expect(overloaded.saturation).toContainEqual(expect.objectContaining({ resource: "cpu", from: "east-a" }));
  // The backlog grows by a fifth of the time, until the workload's 10,000 operations in flight are 2 s of work.
  expectWithinATenth(east(overloaded.regions).eventualReadMs.p50, 2_000);
});

test("sampling: two hours at 8,000 operations a second over ten million keys match arithmetic", {
  tags: ["full"],
}, async () => {
  const keys = { count: 10_000_000, distribution: "zipf" };
  const workloads = [
    { clientRegion: "west", ratePerSecond: 800, mix: { write: 100 }, keys },
    { clientRegion: "east", ratePerSecond: 7_200, mix: { eventualRead: 95, strongRead: 5 }, keys },
  ];
  const row = east((await runText(textOf({ duration: "2h", workloads }), FAST)).regions);
  const weights = Float64Array.from({ length: keys.count }, (_, rank) => (rank + 1) ** -0.99);
  const total = weights.reduce((sum, weight) => sum + weight);
  // A read misses the 80 writes of the last 100 ms.
  const staleShare = weights.reduce((sum, weight) => sum + (weight / total) * -Math.expm1((-80 * weight) / total), 0);
  expectWithinATenth(row.staleReads.stale / row.staleReads.reads, staleShare);
  expectWithinATenth(row.replicationLagMs?.p50, 100);
  expectWithinATenth(row.strongReadMs.p99, 200);
  expectWithinATenth(row.operations.succeeded, 7_200 * 7_200);
});

test.for([
  [{ duration: "1h" }, {}, "none", 1],
  [{ duration: "1h" }, { ratePerSecond: 500 }, "by_size", 1],
  [{ duration: "1h", scale: 1 }, { ratePerSecond: 500 }, "none", 1],
  [{ duration: "24h", probes: { availability: {} } }, {}, "by_size", 3],
  [{ duration: "1h", workloads: [{ kind: "queue", clientRegion: "west", ratePerSecond: 500 }] }, {}, "none", 1],
  [{ duration: "2h", workloads: [{ kind: "queue", clientRegion: "west", ratePerSecond: 500 }] }, {}, "by_size", 2],
  [{ duration: "7d" }, { ratePerSecond: 0.01 }, "none", 1],
  [{ duration: "1s" }, { ratePerSecond: 100_000, valueSizeBytes: 100 }, "by_size", 5],
  [{ duration: "1s" }, { keys: { count: 50_000_000 } }, "none", 1],
  [{ duration: "1s" }, { keys: { count: 500_000 }, preload: true }, "preload_only", 302],
] as const)("sampling: %j with %j gives %s", ([fields, workload, sampling, scale]) => {
  expect(loadScenario(textOf(fields, workload))).toMatchObject({ sampling, scale });
});

test.for([
  [{ duration: "8d" }, /a duration is at most 7d/],
  [{ duration: "24h", scale: 2 }, /4,320,000 operations need a scale of 3/],
  [
    { duration: "24h", workloads: [{ kind: "bank", clientRegion: "west", ratePerSecond: 50 }] },
    /a bank workload cannot be sampled/,
  ],
  [
    {
      duration: "7d",
      workloads: [{ ...WRITES, ratePerSecond: 5_000 }],
      timeline: [{ at: "0s", every: "2h", for: "5s", fault: { kind: "partition", a: "east" } }],
    },
    /needs at least [\d,]+ simulated operations/,
  ],
] as const)("sampling: %j is refused", async ([fields, message]) => {
  await expect(runText(textOf(fields), PAIR)).rejects.toThrow(message);
});

test("ramp: a repeated one returns from its last point to its first", () => {
  const ramp = [1_000, 2_000].map((atMs, i) => ({ atMs, ratePerSecond: 100 * i }));
  const countIn = (fromMs: number, durationMs: number) =>
    expectedArrivals({ ramp, rampRepeatsEvery: 4_000, arrivals: "fixed" }, [{ name: "", fromMs, durationMs, load: 1 }])
      .count;
  expect(countIn(0, 40_000)).toBeCloseTo(10 * 200);
  expect(countIn(9_000, 1_000)).toBeCloseTo(50);
  expect(countIn(0, 1_000)).toBeCloseTo(100 / 6);
});

test("sampling: the end of a backlog is simulated before time is skipped again", { tags: ["full"] }, async () => {
  const timeline = [
    { at: "20m", for: "10m", fault: { kind: "bandwidth", a: "west", b: "east", bytesPerSecond: 200_000 } },
  ];
  const topology = { ...PAIR, links: [{ a: "west", b: "east", rttMs: 200, bandwidthBytesPerSecond: 1_000_000 }] };
  const workload = { ratePerSecond: 100, valueSizeBytes: 4_000, arrivals: "poisson", keys: { count: 100_000 } };
  const { recoveries } = await runText(textOf({ duration: "1h", timeline }, workload), topology);
  // 127 MB drain at 0.59 MB/s.
  expectWithinATenth(east(recoveries).catchUpMs, 215_000);
});

test("sampling: a hundred peaks share their windows, and each counts with its own load", {
  tags: ["full"],
}, async () => {
  const keys = { count: 10 };
  const ramp = [0, 40].map((ratePerSecond, i) => ({ at: `${5 * i}m`, ratePerSecond }));
  const workloads = [
    { ...READS, ratePerSecond: 20, keys },
    { ...WRITES, ratePerSecond: undefined, ramp, rampRepeatsEvery: "10m", keys, valueSizeBytes: 20_000 },
  ];
  const { regions, scale } = await runText(textOf({ duration: "1000m", scale: 100_000, workloads }), FAST);
  const { stale, reads } = east(regions).staleReads;
  // The mean of 1 − exp(−x) for x from 0 to the 0.4 writes that a key gets in 100 ms at a peak.
  expectWithinATenth(stale / reads, 0.176);
  // A window of two seconds at each bend would simulate more than a 150th of the time.
  expect(scale).toBeGreaterThan(150);
});

test("sampling: a queue and a watch run beside other load, and what a sample cannot show has no upper bound", {
  tags: ["full"],
}, async () => {
  const workloads = [
    { ...READS, ratePerSecond: 10, keys: { count: 9 } },
    { kind: "queue", clientRegion: "west", ratePerSecond: 5, handling: "200ms" },
    { kind: "watch", clientRegion: "east", ratePerSecond: 5, clients: 2 },
  ];
  const timeline = [{ at: "60s", for: "120s", fault: { kind: "partition", a: "east" } }];
  const report = await runText(textOf({ duration: "10m", scale: 100, workloads, timeline }), FAST);
  const [west, queue, row] = [
    report.regions.find((it) => it.region === "west"),
    report.workloads[1],
    east(report.regions),
  ];
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  expectWithinATenth(west?.writeMs.count, 6_000);
  expectWithinATenth(west?.queueDeliveryMs.count, 3_000);
  expectWithinATenth(queue?.counts.delivered, 3_000);
  expect(queue?.uncertainty?.["counts.undelivered"]).toEqual([0, null]);
  expectWithinATenth(row.watchMs.count, 6_000);
  expectWithinATenth(row.watchMs.p50, 100);
  // A fifth of the notifications wait for the end of the partition, most of which is skipped.
  expect(row.uncertainty?.["watchMs.p90"]?.[1]).toBeNull();
});

test("sampling: latencies have no upper bound while responses pile up in front of a link", async () => {
  const topology = { ...PAIR, links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 200_000 }] };
  const reads = { ...READS, ratePerSecond: 10, mix: { strongRead: 100 }, keys: { count: 2 }, preload: true };
  const { regions } = await runText(
    textOf({ duration: "5m", scale: 100 }, { ...reads, valueSizeBytes: 20_200 }),
    topology,
  );
  // The wait grows by about 2% of the time. It reaches the timeout in a whole run, but not in the simulated part.
  expect(east(regions).operations.failed).toBe(0);
  expect(east(regions).uncertainty?.["strongReadMs.p50"]?.[1]).toBeNull();
});

test("sampling: operations that a fault interrupts do not stand for the time before it", async () => {
  const topology = { ...PAIR, links: [{ a: "west", b: "east", rttMs: 1_500 }] };
  const timeline = [{ at: "185s", for: "10s", fault: { kind: "partition", a: "east" } }];
  const workload = { clientRegion: "east", ratePerSecond: 10, valueSizeBytes: 10 };
  const { series } = await runText(textOf({ duration: "200s", scale: 100, timeline }, workload), topology);
  // The first write that fails is the one in flight when the partition begins.
  expect(east(series.clients).points.find(({ failed }) => failed > 0)?.atMs).toBeGreaterThanOrEqual(182_000);
});

const CUT_FOR_AN_HOUR = {
  duration: "3h",
  scale: 10_000,
  timeline: [{ at: "1h", for: "1h", fault: { kind: "partition", a: "east" } }],
};

test("sampling: a writer that is too rare for the windows is not assumed to succeed in a partition", {
  tags: ["full"],
}, async () => {
  const keys = { count: 9 };
  const workloads = [
    { ...READS, ratePerSecond: 200, keys },
    { clientRegion: "east", ratePerSecond: 0.002, mix: { write: 100 }, keys },
  ];
  const expectations = [
    { metric: "operations.failed", region: "east", atMost: 3 },
    { metric: "operations.errors", code: "deadline_exceeded", region: "east", atMost: 0 },
    { metric: "staleReads.stale", region: "east", atMost: 0 },
    { metric: "rpoExposure.entries", region: "east", atMost: 0 },
  ];
  const { checks, regions } = await runText(textOf({ ...CUT_FOR_AN_HOUR, workloads, expectations }), FAST);
  expect(checks.slice(0, 4).map(({ detail }) => detail)).toEqual(
    Array(4).fill(expect.stringContaining("cannot decide")),
  );
  // About 7 of its 22 writes fall into the partition.
  expect(east(regions).uncertainty?.["operations.failed"]).toEqual([0, 14]);
});

test("sampling: keys whose writer is cut off do not become stale, although other writes succeed", {
  tags: ["full"],
}, async () => {
  const keys = { count: 1_000, prefix: "eastern" };
  const workloads = [
    { ...READS, ratePerSecond: 200, keys },
    { clientRegion: "east", ratePerSecond: 5, mix: { write: 100 }, keys },
    { clientRegion: "west", ratePerSecond: 5, mix: { write: 100 }, keys: { count: 9 } },
  ];
  const { stale, reads } = east((await runText(textOf({ ...CUT_FOR_AN_HOUR, workloads }), FAST)).regions).staleReads;
  // A read misses the half write of the last 100 ms. If the failed writes counted, 31% would be stale.
  expect(stale / reads).toBeGreaterThan(0.0002);
  expect(stale / reads).toBeLessThan(0.002);
});

test("sampling: a short spike gets short windows, and its stale reads are not spread over the day", {
  tags: ["full"],
}, async () => {
  const keys = { count: 100 };
  const ramp = Object.entries({ "0s": 1, "720m": 1, "721m": 500, "725m": 500, "726m": 1 }).map(
    ([at, ratePerSecond]) => ({ at, ratePerSecond }),
  );
  const workloads = [
    { ...READS, ratePerSecond: 50, keys },
    { clientRegion: "west", ramp, mix: { write: 100 }, keys },
  ];
  const { regions, checks } = await runText(textOf({ duration: "24h", workloads }), FAST);
  // 39% of the reads of 240 s, 21% of those of the two slopes, and 0.1% of the rest.
  expectWithinATenth(east(regions).staleReads.stale, 4_720 + 1_280 + 4_300);
  // The spike alone has 150,000 writes.
  expect(Number(/(\d+) acknowledged/.exec(checks[0]?.detail ?? "")?.[1])).toBeLessThan(50_000);
});
