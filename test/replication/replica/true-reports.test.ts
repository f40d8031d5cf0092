// Reports agree with what really happened, and with arithmetic. test/scenarios/simulated/generated-runs.test.ts has many more scenarios.
import { expect, test } from "vitest";
import { expectFluidQueue, expectReportToBeTrue, runOnThinLink } from "../../support/generated-runs.ts";
import { twoRegions } from "../../support/link-use.ts";
import { runWithTruth } from "../../support/true-run.ts";

// In scenario 217, a probe becomes visible just before it joins those that are overdue.
test.for([1, 2, 217])("report: agrees with the true record of scenario %i", async (seed) => {
  await expectReportToBeTrue(seed);
});

test.for([1, 2])("report: agrees with the fluid queue of scenario %i", (seed) => expectFluidQueue(seed));

const WRITERS = {
  clientRegion: "near",
  arrivals: "fixed",
  mix: { write: 100 },
  keys: { count: 5 },
  valueSizeBytes: 10_000,
};

// The moment of the healing decides whether the relay or its sibling pulls the backlog. The sibling must then hand over at once.
test.for([21_480, 23_330, 24_810])(
  "report: after a partition of %i ms, a link that is half used catches up in about that time",
  async (forMs) => {
    const { recoveries } = await runOnThinLink(1, 100_000, {
      duration: "70s",
      workloads: [{ ...WRITERS, ratePerSecond: 10, valueSizeBytes: 4_850 }],
      timeline: [{ at: "0s", for: `${forMs}ms`, fault: { kind: "partition", a: "far" } }],
    });
    const catchUpMs = recoveries?.find(({ region }) => region === "far")?.catchUpMs;
    expect(catchUpMs).toBeGreaterThan(0.9 * forMs);
    expect(catchUpMs).toBeLessThan(1.1 * forMs);
  },
);

test("report: entries that a snapshot skips have their lag, and the reads that missed them were stale", async () => {
  const scenario = {
    name: "snapshot",
    duration: "24s",
    workloads: [
      { ...WRITERS, ratePerSecond: 20 },
      { clientRegion: "far", ratePerSecond: 10, mix: { eventualRead: 100 }, keys: WRITERS.keys },
    ],
    timeline: [{ at: "1s", for: "20s", fault: { kind: "partition", a: "far" } }],
    expectations: [{ metric: "replicationLagMs", region: "far", percentile: "max", below: 5_000 }],
  };
  const settings = { logKeptBytesMax: 64 * 1024, checkpointIntervalMsMin: 0 };
  const { report, truth } = await runWithTruth(scenario, {
    topology: twoRegions({ bytesPerSecond: 1e7 }),
    seed: 1,
    settings,
  });
  const far = report.regions.find(({ region }) => region === "far");
  expect(report.recoveries).toMatchObject([
    { region: "near", catchUpMs: 0 },
    { region: "far", neededSnapshot: true },
  ]);
  expect(far?.replicationLagMs?.max).toBeGreaterThan(20_000);
  expect(far?.staleReads.stale).toBe(truth.stalenessesMs("far", 24_000).filter((ms) => ms > 0).length);
  expect(report.checks[0]?.ok).toBe(false);
});

test("report: time to visible is exact although probes poll sparsely, also after a partition", async () => {
  const scenario = {
    name: "polls",
    duration: "6s",
    probes: { timeToVisible: { ratePerSecond: 3 } },
    workloads: [{ clientRegion: "far", ratePerSecond: 1, mix: { eventualRead: 100 }, keys: WRITERS.keys }],
    timeline: [{ at: "1s", for: "2s", fault: { kind: "partition", a: "far" } }],
  };
  const { report, truth } = await runWithTruth(scenario, { topology: twoRegions({ bytesPerSecond: 1e7 }), seed: 1 });
  const found = report.regions.find(({ region }) => region === "far")?.timeToVisibleMs;
  const { earliestMs } = truth.visibility("far", 6_000);
  expect(Number(found?.min) / Math.min(...earliestMs)).toBeCloseTo(1, 2);
  expect(Number(found?.max) / Math.max(...earliestMs)).toBeCloseTo(1, 2);
});

test("report: a slow link during the warm-up changes neither the lag nor the stale reads", async () => {
  const runWith = async (timeline: readonly object[]) => {
    const { regions } = await runOnThinLink(1, 1e7, {
      warmup: "5s",
      duration: "2s",
      workloads: [
        { ...WRITERS, ratePerSecond: 10, valueSizeBytes: 100 },
        { clientRegion: "far", arrivals: "fixed", ratePerSecond: 20, mix: { eventualRead: 100 }, keys: WRITERS.keys },
      ],
      timeline,
    });
    return regions.find(({ region }) => region === "far");
  };
  const slowLink = { for: "1s", fault: { kind: "slow-link", a: "far", rttMs: 1_000 } };
  const [inWarmup, inLoad] = [await runWith([{ at: "1s", ...slowLink }]), await runWith([{ at: "5s", ...slowLink }])];
  expect(inWarmup?.replicationLagMs?.max).toBeLessThan(100);
  expect(inWarmup?.staleReads.stalenessMs?.max ?? 0).toBeLessThan(100);
  expect(inWarmup?.staleReads.reads).toBe(40);
  expect(inLoad?.replicationLagMs?.max).toBeGreaterThan(450);
});

test("report: a peak inside a ramp is saturation, with its time", async () => {
  const ramp = [5, 15, 5, 1].map((ratePerSecond, i) => ({ at: `${20 * i}s`, ratePerSecond }));
  const { saturation } = await runOnThinLink(1, 100_000, { duration: "70s", workloads: [{ ...WRITERS, ramp }] });
  // Demand exceeds the 9.8 writes a second that the link carries from 9.6 s to 30.4 s.
  expect(saturation).toMatchObject([{ from: "near-a", to: "far-a" }]);
  expect(Math.abs((saturation?.[0]?.fromMs ?? 0) - 9_600)).toBeLessThan(2_500);
  expect(Math.abs((saturation?.[0]?.toMs ?? 0) - 30_400)).toBeLessThan(2_500);
});

test("report: clients that overload their link are saturation too", async () => {
  const workloads = [{ ...WRITERS, clientRegion: "far", ratePerSecond: 20 }];
  const { saturation } = await runOnThinLink(1, 100_000, { duration: "10s", workloads });
  expect(saturation).toContainEqual(expect.objectContaining({ to: "near-a" }));
});

test("report: a region that the load never lets catch up has no time to catch up, and fails a bound on it", async () => {
  const report = await runOnThinLink(1, 100_000, {
    duration: "10s",
    workloads: [{ ...WRITERS, ratePerSecond: 12 }],
    timeline: [{ at: "1s", for: "2s", fault: { kind: "partition", a: "far" } }],
    expectations: [{ metric: "catchUpMs", region: "far", below: 3_600_000 }],
  });
  expect(report.regions.find(({ region }) => region === "far")?.catchUpMs).toBeNull();
  expect(report.checks[0]).toMatchObject({
    ok: false,
    detail:
      "the region was still behind when the load ended; lag exceeded 100 ms at far-a and far-b during the partition of far",
  });
});

const FAILOVERS = [20, 90, 220, 330].flatMap((rttMs) =>
  [1, 5, 40].map((ratePerSecond, i) => ({ rttMs, ratePerSecond, otherFaultAtMs: 2_100 + 3 * i * rttMs })),
);

test.for(FAILOVERS)(
  "report: the former primary region's backlog belongs to a failover's catch-up, at $rttMs ms and $ratePerSecond writes a second",
  async ({ rttMs, ratePerSecond, otherFaultAtMs }) => {
    const scenario = {
      name: "move",
      duration: "10s",
      workloads: [{ ...WRITERS, clientRegion: "far", ratePerSecond, valueSizeBytes: 100 }],
      timeline: [
        { at: "2s", fault: { kind: "failover", to: "far" } },
        { at: `${otherFaultAtMs}ms`, for: "5s", fault: { kind: "slow-disk", target: "far-a", flushMs: 1 } },
      ],
    };
    const topology = twoRegions({ bytesPerSecond: 1e7, rttMs });
    const { report, truth } = await runWithTruth(scenario, { topology, seed: rttMs + ratePerSecond });
    const truePeakMs = Math.max(...truth.lagsMs("near", 10_000, { includesVoters: true }));
    const recovery = report.recoveries?.find(({ region }) => region === "near");
    expect(truePeakMs).toBeLessThan(300 + 3 * rttMs);
    if (truePeakMs > rttMs + 50) {
      expect(recovery?.peakLagMs).toBeCloseTo(truePeakMs, 0);
      expect(Math.abs((recovery?.catchUpMs ?? Number.NaN) - truePeakMs)).toBeLessThan(rttMs + 50);
    } else {
      // The region never exceeds its normal lag, so it has nothing to catch up on.
      expect(recovery?.catchUpMs).toBe(0);
      expect(recovery?.peakLagMs).toBeCloseTo(truePeakMs, 0);
    }
  },
);

test("report: the backlog of a fault does not belong to the catch-up of the fault just before it", async () => {
  const { recoveries } = await runOnThinLink(1, 1e7, {
    duration: "8s",
    workloads: [{ ...WRITERS, ratePerSecond: 20 }],
    timeline: [
      { at: "1s", for: "1s", fault: { kind: "slow-disk", target: "far-b", flushMs: 1 } },
      { at: "2200ms", for: "2s", fault: { kind: "partition", a: "far" } },
    ],
  });
  expect(recoveries?.filter(({ region }) => region === "far")).toMatchObject([
    { catchUpMs: 0, fellBehind: false },
    { fellBehind: true },
  ]);
});

test("report: a planned failover from a lost region fails, and names the forced one", async () => {
  const { faults } = await runOnThinLink(1, 1e7, {
    duration: "4s",
    workloads: [{ ...WRITERS, ratePerSecond: 1 }],
    timeline: [
      { at: "1s", fault: { kind: "kill", target: "near" } },
      { at: "2s", fault: { kind: "failover", to: "far" } },
    ],
  });
  expect(faults[1]?.failure).toMatch(/no leader.*if the primary region is lost, add force: true$/);
});
