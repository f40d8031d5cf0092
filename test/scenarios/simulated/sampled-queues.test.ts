// Sampled runs near and beyond a capacity, against queueing theory. Most of each run is skipped.
import { expect, test } from "vitest";
import { episodeText } from "../../../packages/scenarios/report/src/episode-text.ts";
import { episodesOf } from "../../../packages/scenarios/report/src/episodes.ts";
import type { Report } from "../../../packages/scenarios/report/src/report.ts";
import { runText } from "./sampling/run-text.ts";

const PAIR = {
  name: "pair",
  primaryRegion: "west",
  regions: ["west", "east"].map((region) => ({ region, datacenters: [`${region}-a`] })),
  links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 1_000_000 }],
};
const ONE = { name: "one", primaryRegion: "west", regions: PAIR.regions.slice(0, 1) };
const MACHINE = { writeCpuMs: 0, readCpuMs: 0, cpuBytesPerSecond: 1e12, flushMs: 0.3, diskBytesPerSecond: 1e12 };
const WRITES = { clientRegion: "west", mix: { write: 100 }, keys: { count: 10_000 } };
const SALE = Object.entries({ before: 0.5, sale: 1, after: 0.5 }).map(([name, load]) => ({
  name,
  duration: "200s",
  load,
}));

function run(fields: object, topology: Parameters<typeof runText>[1]): Promise<Report> {
  return runText(JSON.stringify({ name: "queues", scale: 1_000, ...fields }), topology);
}

function timeAbove(of: string, region: string, threshold: string | number): object {
  return { metric: "timeAboveMs", of, region, threshold, atMost: 0 };
}

function rowOf<Row extends { region: string }>(rows: readonly Row[] | undefined, name: string): Row {
  return rows?.find(({ region }) => region === name) ?? expect.unreachable();
}

function expectWithin(share: number, found: unknown, expected: number): void {
  expect.soft(Math.abs(Number(found) / expected - 1), `${found} for ${expected}`).toBeLessThan(share);
}

test("sampling: lag on a link that is 95% used is that of an M/D/1 queue", { tags: ["full"] }, async () => {
  const workloads = [{ ...WRITES, ratePerSecond: 15.8, valueSizeBytes: 60_000 }];
  const report = await run({ duration: "4h", workloads }, PAIR);
  const { replicationLagMs, uncertainty } = rowOf(report.regions, "east");
  // The median wait is about ln 2 × ρ / (2 (1 − ρ)) = 6.7 sending times of 60 ms. One more, and 50 ms on the link, are added.
  expectWithin(0.15, replicationLagMs?.p50, 510);
  // The 99th percentile is ln 100 mean waits.
  expectWithin(0.15, replicationLagMs?.p99, 2_800);
  const [low, high] = uncertainty?.["replicationLagMs.p99"] ?? [];
  expect(Number(low)).toBeLessThan(2_800);
  expect(Number(high)).toBeGreaterThan(2_800);
  expectWithin(0.03, report.links.find(({ to }) => to === "east-a")?.utilizationPercent, 95);
  // The queue keeps emptying.
  expect(report.backlogs?.length).toBeGreaterThan(20);
  expect(report.backlogs?.filter(({ fromMs, toMs }) => (toMs ?? report.durationMs) - fromMs > 1_800_000)).toEqual([]);
});

test("sampling: lag is above a threshold for as long as in a fluid queue, also over several peaks", async () => {
  const ramp = Object.entries({ 0: 25, 59: 25, 60: 5, 199: 5 }).map(([at, ratePerSecond]) => ({
    at: `${at}s`,
    ratePerSecond,
  }));
  const workloads = [{ ...WRITES, ramp, rampRepeatsEvery: "200s", arrivals: "fixed", valueSizeBytes: 60_000 }];
  const expectations = [timeAbove("replicationLagMs", "east", "10s")];
  const [row] = (await run({ duration: "600s", workloads, expectations }, PAIR)).timesAbove ?? [];
  // Each peak leaves 30 s of work, which drains at 0.7 s a second. The lag of an entry is above 10 s from 20 s until 88 s, and the age of
  // the oldest one 10 s later.
  expectWithin(0.05, row?.timeMs, 3 * 68_000);
  expect(row?.periodCount).toBe(3);
});

test("sampling: a peak's lag and latency do not count for the nights, and each day has its data at risk", async () => {
  const rates = { 0: 2, 60: 2, 61: 20, 140: 20, 141: 2, 600: 2, 601: 60, 620: 60, 621: 20, 700: 20, 701: 2, 1000: 2 };
  const ramp = Object.entries({ ...rates, 1001: 20, 1020: 20, 1021: 2 }).map(([at, ratePerSecond]) => ({
    at: `${at}s`,
    ratePerSecond,
  }));
  const report = await run(
    {
      duration: "1200s",
      workloads: [
        { ...WRITES, ramp, arrivals: "fixed", valueSizeBytes: 25_000 },
        { clientRegion: "east", ratePerSecond: 1, mix: { strongRead: 100 }, keys: { prefix: "empty", count: 10 } },
      ],
      expectations: [timeAbove("replicationLagMs", "east", "2s")],
    },
    { ...PAIR, links: [{ ...PAIR.links[0], a: "west", b: "east", rttMs: 400 }] },
  );
  // The peak leaves 10 s of work, which drains at 0.5 s a second.
  expectWithin(0.15, report.timesAbove?.[0]?.timeMs, 33_000);
  expect(report.timesAbove?.[0]?.uncertainty?.timeMs?.[1]).toBeLessThan(60_000);
  expect(rowOf(report.regions, "east").strongReadMs.p90).toBeLessThan(440);
  const { points } = rowOf(report.series.exposure, "east");
  const entriesIn = (fromMs: number, toMs: number): number =>
    Math.max(...points.flatMap(({ atMs, entries }) => (fromMs <= atMs && atMs < toMs ? entries : [])));
  // An entry is on its way for a little over 200 ms.
  expect(entriesIn(800_000, 950_000)).toBeLessThanOrEqual(3);
  expect(entriesIn(990_000, 1_020_000)).toBeGreaterThanOrEqual(5);
});

/** Two peaks of 20 s in ten minutes. */
const PEAKS = Object.entries({ 0: 2, 150: 2, 151: 25, 170: 25, 171: 2, 400: 2, 401: 30, 420: 30, 421: 2 }).map(
  ([at, ratePerSecond]) => ({ at: `${at}s`, ratePerSecond }),
);

test("sampling: responses that a peak leaves in front of a link do not count for the time after it", async () => {
  const reads = { clientRegion: "east", mix: { strongRead: 100 }, keys: { count: 10 }, preload: true };
  const { timesAbove } = await run(
    {
      duration: "600s",
      workloads: [{ ...reads, ramp: PEAKS, valueSizeBytes: 4_000 }],
      expectations: [timeAbove("operations.failedPercent", "east", 1)],
    },
    { ...PAIR, links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 50_000 }] },
  );
  // The link carries 12 responses a second. Each peak, with its retries, fills it for up to about a minute.
  expect(timesAbove?.[0]?.timeMs).toBeGreaterThan(30_000);
  expect(timesAbove?.[0]?.timeMs).toBeLessThan(150_000);
});

test("sampling: the time that a skipped overload by client traffic needs to drain has no guessed bound", async () => {
  const ramp = Object.entries({ 0: 25, 299: 25, 300: 2 }).map(([at, ratePerSecond]) => ({
    at: `${at}s`,
    ratePerSecond,
  }));
  const reads = { clientRegion: "east", mix: { strongRead: 100 }, keys: { count: 10 }, preload: true };
  const fields = {
    duration: "900s",
    workloads: [{ ...reads, ramp, valueSizeBytes: 4_000 }],
    expectations: [timeAbove("operations.failedPercent", "east", 1)],
  };
  const topology = { ...PAIR, links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 50_000 }] };
  expect((await run(fields, topology)).timesAbove?.[0]?.uncertainty?.timeMs?.[1]).toBe(900_000);
});

test("sampling: time without operations is unknown, and no period above a threshold", async () => {
  const rare = { clientRegion: "east", ratePerSecond: 0.03, mix: { write: 100 }, keys: WRITES.keys };
  const [row] =
    (
      await run(
        {
          duration: "2000s",
          workloads: [{ ...WRITES, ratePerSecond: 5 }, rare],
          expectations: [timeAbove("writeMs.p99", "east", "1s")],
        },
        PAIR,
      )
    ).timesAbove ?? [];
  // An interval of 10 s has no write with a probability of e^-0.3.
  expectWithin(0.1, row?.timeMs, 0.74 * 2_000_000);
  expect([row?.periodCount, row?.uncertainty?.timeMs?.[0]]).toEqual([0, 0]);
});

test("sampling: an outage in a long run has its start, a lower bound for a rare writer, and its failures between two times", async () => {
  const timeline = [{ at: "30m", for: "60s", fault: { kind: "kill", target: "west" } }];
  const report = await run({ duration: "1h", workloads: [{ ...WRITES, ratePerSecond: 1 }], timeline }, ONE);
  expect(episodesOf(report).map((it) => episodeText(it, report))).toMatchObject([
    {
      headline: expect.stringMatching(/unavailable for at least 5\d\.\d s \(first seen at 00:30:0\d\)/),
      detail: expect.stringMatching(/failed .*at times between about [\d:]+ and [\d:]+\);/),
    },
  ]);
  const [{ atMs = 0, rtoMs = 0 } = {}] = report.outages;
  expect(atMs + (rtoMs ?? 0)).toBeCloseTo(31 * 60_000 + 5_000, -4);
});

test("sampling: a peak whose writes time out at the leader's disk is refused", async () => {
  const fields = { duration: "600s", workloads: [{ ...WRITES, ramp: PEAKS, valueSizeBytes: 4_000 }] };
  await expect(run(fields, { ...PAIR, machine: { ...MACHINE, diskBytesPerSecond: 50_000 } })).rejects.toThrow(
    "more than the disk or the CPU of west-a can take",
  );
});

test("sampling: a CPU at 125% fails the excess while the load lasts, and nothing afterwards", {
  tags: ["full"],
}, async () => {
  const workloads = [{ ...WRITES, ratePerSecond: 25, valueSizeBytes: 10 }];
  const expectations = [timeAbove("operations.failedPercent", "west", 5), timeAbove("writeMs.p50", "west", "1s")];
  const report = await run(
    { phases: SALE, workloads, expectations },
    { ...ONE, machine: { ...MACHINE, writeCpuMs: 50 } },
  );
  const [, sale, after] = report.phases.map(({ regions }) => regions[0]);
  // A fifth is never accepted. Others time out after they were.
  expectWithin(0.15, sale?.operations.errors.resource_exhausted, 0.2 * 5_000);
  expect(sale?.operations.failed).toBeLessThan(0.35 * 5_000);
  expect(after?.writeMs.p50).toBeLessThan(150);
  expect(report.saturation).toMatchObject([{ resource: "cpu" }]);
  expectWithin(0.03, report.saturation?.[0]?.toMs, 410_000);
  expectWithin(0.1, report.timesAbove?.[0]?.timeMs, 190_000);
  expectWithin(0.1, report.timesAbove?.[1]?.timeMs, 200_000);
});

test("sampling: writes wait for a disk at 125% as in a fluid queue", async () => {
  const workloads = [{ ...WRITES, ratePerSecond: 25, arrivals: "fixed", valueSizeBytes: 50_000 }];
  const report = await run({ phases: SALE, workloads }, { ...ONE, machine: { ...MACHINE, diskBytesPerSecond: 1e6 } });
  const [, sale] = report.phases.map(({ regions }) => regions[0]);
  // The backlog grows to 50 s, and drains at 0.375 s a second.
  expectWithin(0.05, sale?.writeMs.p50, 25_000);
  expect(sale?.operations.failed).toBe(0);
  expectWithin(0.03, report.saturation?.find(({ resource }) => resource === "disk")?.toMs, 535_000);
});

test.for([0, 2])(
  "sampling: bounded reads fail once a partition outlasts their bound, at %i writes a second",
  async (rate) => {
    const reads = {
      clientRegion: "east",
      ratePerSecond: 5,
      mix: { boundedRead: 100 },
      maxStaleness: "100s",
      keys: WRITES.keys,
    };
    const { regions } = await run(
      {
        duration: "400s",
        workloads: [reads, ...(rate === 0 ? [] : [{ ...WRITES, ratePerSecond: rate }])],
        timeline: [{ at: "50s", for: "300s", fault: { kind: "partition", a: "east" } }],
      },
      PAIR,
    );
    const { operations, uncertainty } = rowOf(regions, "east");
    expectWithin(0.05, operations.failed, 5 * 200);
    expect(uncertainty?.["operations.failed"]?.[1]).toBeLessThan(1_250);
  },
);
