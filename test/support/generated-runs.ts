// The two independent checks of a report, each on a scenario generated from a seed.
import { createPrng, mustExist, type Prng } from "@kvorum/base";
import { loadScenario, type Report, runScenario } from "@kvorum/scenario";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect } from "vitest";
import { runWithTruth } from "./true-run.ts";

const REGIONS = ["us-east4", "europe-west3", "asia-southeast1"];
const MEASURED_MS = 24_000;
const PERCENTILES = { min: 0, p50: 0.5, p90: 0.9, p99: 0.99, max: 1 } as const;
/** Histograms keep three digits of whole microseconds. */
const PRECISION = 0.001;

/** Requires the report to agree with what really happened. @returns the report */
export async function expectReportToBeTrue(seed: number): Promise<Report> {
  const random = createPrng(seed, "generated run");
  const { scenario, options } = generateRun(random);
  const { report, truth } = await runWithTruth(scenario, { ...options, seed });
  for (const row of mustExist(report.phases[0], "a phase").regions) {
    const { region } = row;
    const { entries = 0, reads = 0 } = row.unmeasured ?? {};
    // Replicas that promised an epoch to a failover which then failed receive nothing until another one succeeds.
    const neverShownMs = truth.agesOfMissingMs(region, MEASURED_MS);
    expect(entries, `unmeasured entries in ${region}`).toBe(neverShownMs.length);
    expect(reads, `unmeasured reads in ${region}`).toBeLessThanOrEqual(truth.readsBesideUnusedAttempts(region));
    const lagsMs = [...truth.lagsMs(region, MEASURED_MS), ...neverShownMs];
    expectDistribution(`lag in ${region}`, row.replicationLagMs, lagsMs);
    const stalenessesMs = truth.stalenessesMs(region, MEASURED_MS);
    expect(row.staleReads.reads, `reads in ${region}`).toBe(stalenessesMs.length);
    expectStaleness(row, stalenessesMs);
    const { timesMs, earliestMs, resolutionMs } = truth.visibility(region, MEASURED_MS);
    const lost = timesMs.filter((ms) => ms === Infinity).length;
    expect([row.timeToVisibleMs?.count ?? 0, row.unmeasured?.probes ?? 0], `probes in ${region}`).toEqual([
      timesMs.length,
      lost,
    ]);
    if (lost === 0) {
      // Where a journal has a gap or a poll failed, the first poll that showed the write counts.
      expectDistribution(
        `time to visible in ${region}`,
        row.timeToVisibleMs,
        timesMs,
        2 * resolutionMs + 5,
        earliestMs,
      );
    }
    const points =
      report.series.exposure.find((it) => it.region === region)?.points.filter(({ atMs }) => atMs < MEASURED_MS) ?? [];
    for (const [field, peak] of Object.entries(truth.peakAtRisk(region, MEASURED_MS))) {
      const reported = Math.max(0, ...points.map((point) => point[field as "ageMs"] ?? Number.NaN));
      // A new epoch takes a millisecond to begin, in which either history may count.
      const isClose = Math.abs(reported - peak) <= (field === "ageMs" ? Math.max(1, PRECISION * peak) : 0);
      expect(isClose ? peak : reported, `${field} at risk in ${region}`).toBe(peak);
    }
  }
  return report;
}

/** Exact where every read is measured, and otherwise within the stated bounds. */
function expectStaleness(
  { region, staleReads, unmeasured }: Report["phases"][number]["regions"][number],
  stalenessesMs: readonly number[],
): void {
  const staleMs = stalenessesMs.filter((ms) => ms > 0);
  if (!unmeasured?.reads) {
    expectDistribution(`staleness in ${region}`, staleReads.stalenessMs, staleMs);
    return;
  }
  const truths = { stale: staleMs.length, "stalenessMs.max": Math.max(0, ...staleMs) };
  const reported = { stale: staleReads.stale, "stalenessMs.max": staleReads.stalenessMs.max };
  for (const name of ["stale", "stalenessMs.max"] as const) {
    const [low, high] = unmeasured.bounds[`staleReads.${name}`] ?? [reported[name], reported[name]];
    expect(truths[name], `${name} in ${region}`).toBeGreaterThanOrEqual(low * (1 - PRECISION));
    expect(truths[name], `${name} in ${region}`).toBeLessThanOrEqual((high ?? Infinity) * (1 + PRECISION));
    expect(reported[name], `reported ${name} in ${region}`).toBe(high);
  }
}

function expectDistribution(
  what: string,
  reported: Report["quorumMs"] | null,
  samples: readonly number[],
  lateMs = 0,
  lowerBounds = samples,
): void {
  expect(reported?.count ?? 0, `count of ${what}`).toBe(samples.length);
  const sorted = samples.toSorted((a, b) => a - b);
  const lowest = lowerBounds.toSorted((a, b) => a - b);
  for (const [name, share] of reported === null || sorted.length === 0 ? [] : Object.entries(PERCENTILES)) {
    // Where the rank is a whole number, rounding decides between two neighbors.
    const rankOf = (nudge: number): number =>
      Math.min(sorted.length, Math.max(1, Math.ceil(share * sorted.length + nudge))) - 1;
    const [low = 0, high = 0] = [lowest[rankOf(-1e-6)], sorted[rankOf(1e-6)]];
    const found = reported?.[name as "p50"];
    expect(found, `${name} of ${what}`).toBeGreaterThanOrEqual(low * (1 - PRECISION) - PRECISION);
    expect(found, `${name} of ${what}`).toBeLessThanOrEqual(high * (1 + PRECISION) + PRECISION + lateMs);
  }
}

function generateRun(random: Prng) {
  const pick = <T>(...choices: readonly T[]): T => choices[Math.floor(random.float() * choices.length)] as T;
  const between = (low: number, high: number): number => Math.round(low + random.float() * (high - low));
  const [ratePerSecond, valueSizeBytes] = [between(5, 30), pick(100, 2_000, 10_000)];
  const bandwidthBytesPerSecond = Math.max(50_000, pick(1.5, 3, 100) * ratePerSecond * valueSizeBytes);
  const topology = createTopology(
    {
      name: "generated",
      primaryRegion: "us-east4",
      regions: REGIONS.map((region, i) => ({
        region,
        datacenters: ["a", "b", "c"].slice(0, i === 0 ? 3 : i === 1 ? 2 : pick(1, 2)).map((it) => `${region}-${it}`),
      })),
      links: [{ a: "us-east4", b: "asia-southeast1", bandwidthBytesPerSecond }],
    },
    { source: "generated-runs.ts" },
  );
  const keys = { count: pick(3, 50, 2_000) };
  const burstAtMs = between(1_000, 15_000);
  const ramp = [0, burstAtMs, burstAtMs + 500, burstAtMs + 3_000].map((ms, i) => ({
    at: `${ms}ms`,
    ratePerSecond: ratePerSecond * (i === 2 ? pick(1, 8) : 1),
  }));
  const replica = () => pick("europe-west3", "europe-west3-a", "asia-southeast1", "asia-southeast1-a");
  const step = (fault: object) => ({ at: `${between(500, 10_000)}ms`, for: `${between(500, 13_000)}ms`, fault });
  const faults = Array.from({ length: between(1, 3) }, () =>
    pick<object>(
      step({ kind: "partition", a: replica() }),
      step({ kind: pick("kill", "stop", "pause"), target: replica() }),
      step({ kind: pick("kill", "pause"), target: "leader" }),
      step({ kind: "bandwidth", a: "us-east4", b: "europe-west3", bytesPerSecond: 50_000 }),
      { at: `${between(500, 15_000)}ms`, fault: { kind: pick("restart", "wipe"), target: replica() } },
    ),
  );
  const atMs = between(2_000, 8_000);
  const forced = [
    { at: `${atMs}ms`, for: "10s", fault: { kind: "partition", a: "us-east4" } },
    { at: `${atMs + 300}ms`, for: "10s", fault: { kind: "kill", target: "us-east4" } },
    { at: `${atMs + 1_000}ms`, fault: { kind: "failover", to: "europe-west3", force: true } },
  ];
  const planned = [
    { at: `${atMs}ms`, fault: { kind: "failover", to: "europe-west3" } },
    step({ kind: "partition", a: "asia-southeast1" }),
  ];
  const scenario = {
    name: "generated",
    phases: [
      { name: "measured", duration: `${MEASURED_MS}ms` },
      { name: "tail", duration: "1s" },
    ],
    probes: { timeToVisible: { ratePerSecond: 1 } },
    workloads: [
      { clientRegion: "us-east4", ramp, mix: { write: 100 }, keys, valueSizeBytes },
      ...[...REGIONS, "us-west2"].map((clientRegion) => ({
        clientRegion,
        ratePerSecond: 8,
        mix: { eventualRead: 90, write: 10 },
        keys,
      })),
      { clientRegion: "asia-southeast1", ratePerSecond: 3, mix: { list: 100 }, keys, listLimit: 5 },
    ],
    timeline: pick<readonly object[]>(faults, faults, faults, forced, planned),
  };
  const settings = pick({}, { logKeptBytesMax: 64 * 1024, checkpointIntervalMsMin: 0 });
  return { scenario, options: { topology, settings, regionLeaseMs: 2_000 } };
}

/** What an entry adds to its value on the link, in bytes: key, commit id, frame and message. */
const ENTRY_OVERHEAD_BYTES = 150;
const FLUID_TOLERANCE = 0.15;

/**
 * Requires backlog, peak lag and catch-up time to match a fluid queue with demand D and capacity C. After a partition of length P
 * the backlog is D·P, the oldest entry is P old, and it drains at C - D. An overload of length P leaves (D - C)·P, which the link
 * needs (D - C)·P / C to send.
 */
export async function expectFluidQueue(seed: number): Promise<void> {
  const random = createPrng(seed, "fluid queue");
  const capacity = Math.round(50_000 * 100 ** random.float());
  const valueSizeBytes = Math.min(60_000, Math.round(capacity / 20));
  const entryBytes = valueSizeBytes + ENTRY_OVERHEAD_BYTES;
  const [share, seconds] = [0.2 + 0.4 * random.float(), Math.round(20 + 15 * random.float())];
  const ratePerSecond = (share * capacity) / entryBytes;
  const overload = seed % 2 === 0 ? 1.4 + 0.4 * random.float() : null;
  const backlogSeconds = seconds * (overload === null ? share : overload - 1);
  const catchUpSeconds = backlogSeconds / (1 - share);
  const report = await runOnThinLink(seed, capacity, {
    phases: [
      { name: "trouble", duration: `${seconds}s`, load: (overload ?? share) / share },
      { name: "after", duration: `${Math.ceil(1.3 * catchUpSeconds)}s` },
    ],
    workloads: [
      {
        clientRegion: "near",
        ratePerSecond,
        arrivals: "fixed",
        mix: { write: 100 },
        keys: { count: 20 },
        valueSizeBytes,
      },
    ],
    // During an overload, a fault that changes nothing marks the time from which catching up counts.
    timeline: [
      {
        at: "0s",
        for: `${seconds}s`,
        fault: overload === null ? { kind: "partition", a: "far" } : { kind: "clock-step", target: "far", stepMs: 1 },
      },
    ],
  });
  const recovery = mustExist(
    report.recoveries?.find(({ region }) => region === "far"),
    "a recovery",
  );
  const ratios = {
    backlog: (recovery.peakExposure?.bytes ?? 0) / (backlogSeconds * capacity),
    peakLag: recovery.peakLagMs / (1e3 * (overload === null ? seconds : backlogSeconds)),
    catchUp: (recovery.catchUpMs ?? Infinity) / (1e3 * catchUpSeconds),
    growth: overload === null ? 1 : (report.saturation?.[0]?.lagGrowthMsPerSecond ?? 0) / (1e3 * (1 - 1 / overload)),
  };
  expect(Object.entries(ratios).filter(([, ratio]) => !(Math.abs(ratio - 1) <= FLUID_TOLERANCE))).toEqual([]);
  expect(report.saturation?.map(({ phase }) => phase)).toEqual(overload === null ? [] : ["trouble"]);
  expect(report.regions.find(({ region }) => region === "far")?.catchUpMs).toBe(recovery.catchUpMs);
}

/** Two regions, `near` and `far`, with one link of this bandwidth and a round trip of 100 ms. The log is never compacted. */
export async function runOnThinLink(seed: number, bandwidthBytesPerSecond: number, scenario: object): Promise<Report> {
  const topology = createTopology(
    {
      name: "thin",
      primaryRegion: "near",
      regions: [
        { region: "near", datacenters: ["near-a"] },
        { region: "far", datacenters: ["far-a", "far-b"] },
      ],
      links: [{ a: "near", b: "far", rttMs: 100, bandwidthBytesPerSecond }],
    },
    { source: "generated-runs.ts" },
  );
  await using cluster = await createSimCluster({ topology, seed, settings: { logKeptBytesMax: 2 ** 30 } });
  const loaded = loadScenario(JSON.stringify({ name: "thin", ...scenario }));
  return await runScenario({ scenario: loaded, cluster, seed, command: "", version: "test" });
}
