import { outcomeOf } from "@kvorum/report";
import { SAMPLE_REPORT, SINGAPORE } from "@kvorum/report/testing/sample-report";
import { expect, test } from "vitest";
import { SchedulingDelays } from "../recording/scheduling-delays.ts";
import { type Expectation, expectationSchema } from "./expectation-schema.ts";
import { verifyExpectation } from "./verify-expectation.ts";

const MEASURED = {
  report: SAMPLE_REPORT,
  busy: null,
  scheduling: null,
  rttMs: (from: string, to: string) => (from === "asia-southeast1" && to === "us-east4" ? 220 : Number.NaN),
};

function verify(expectation: unknown): ReturnType<typeof verifyExpectation> {
  const parsed: Expectation = expectationSchema.parse(expectation);
  return verifyExpectation(parsed, MEASURED);
}

const ASIA = { region: "asia-southeast1", percentile: "p50" } as const;

test("verifyExpectation: a passing check reports the measured value", () => {
  expect(verify({ ...ASIA, metric: "eventualReadMs", below: 10 })).toEqual({
    name: "asia-southeast1 eventualReadMs p50 < 10 ms",
    ok: true,
    detail: "found 3.7 ms",
  });
});

test("verifyExpectation: a bound that is missed says by how much", () => {
  expect(verify({ ...ASIA, metric: "eventualReadMs", percentile: "p99", below: 5 })).toMatchObject({
    ok: false,
    detail: "found 6.7 ms, which misses < 5 by 1.7 ms",
  });
});

test("verifyExpectation: bounds may be multiples of a round trip", () => {
  expect(verify({ ...ASIA, metric: "replicationLagMs", timesRttTo: "us-east4", above: 0.5, below: 1 })).toEqual({
    name: "asia-southeast1 replicationLagMs p50 > 0.5 and < 1 × round trip to us-east4",
    ok: true,
    detail: "found 112 ms = 0.509×",
  });
  expect(verify({ ...ASIA, metric: "strongReadMs", timesRttTo: "us-east4", below: 1 })).toMatchObject({
    ok: false,
    detail: "found 224 ms = 1.018×, which misses < 1 by 4.0 ms = 0.018×",
  });
});

test.for([
  ["below", 3.7, false],
  ["atMost", 3.7, true],
  ["above", 3.7, false],
  ["atLeast", 3.7, true],
  ["equals", 3.7, true],
  ["below", 3.8, true],
  ["atMost", 3.6, false],
  ["above", 3.6, true],
  ["atLeast", 3.8, false],
  ["equals", 3.8, false],
] as const)("verifyExpectation: 3.7 against %s %d is %s", ([bound, value, ok]) => {
  expect(verify({ ...ASIA, metric: "eventualReadMs", [bound]: value }).ok).toBe(ok);
});

test("verifyExpectation: counts have no unit", () => {
  expect(verify({ metric: "staleReads.stale", region: "asia-southeast1", above: 0 })).toMatchObject({
    name: "asia-southeast1 staleReads.stale > 0",
    detail: "found 12",
  });
  expect(verify({ ...ASIA, metric: "writeMs", percentile: "count", atLeast: 100 })).toMatchObject({
    name: "asia-southeast1 writeMs count ≥ 100",
    ok: true,
  });
});

test("verifyExpectation: durability covers the whole run", () => {
  expect(verify({ metric: "durability.lost", equals: SAMPLE_REPORT.durability.lost }).ok).toBe(true);
  expect(verify({ metric: "durability.datacentersDurableAtAckMin", atLeast: 3 })).toMatchObject({
    ok: false,
    detail: "found 2, which misses ≥ 3 by 1",
  });
});

test("verifyExpectation: a metric that was not measured fails", () => {
  const lag = { metric: "replicationLagMs", region: "us-east4", percentile: "p50", below: 1_000 };
  expect(verify(lag)).toMatchObject({ ok: false, detail: "nothing was measured" });
  const staleness = { metric: "staleReads.stalenessMs", region: "us-east4", percentile: "max", below: 1_000 };
  expect(verify(staleness)).toMatchObject({ ok: false, detail: "nothing was measured" });
});

test("verifyExpectation: an outage that did not end fails any bound, without a margin", () => {
  const outages = SAMPLE_REPORT.outages.map((outage) => ({ ...outage, rtoMs: null }));
  const expectation = expectationSchema.parse({ metric: "outages.rtoMs", below: 6_000 });
  expect(verifyExpectation(expectation, { ...MEASURED, report: { ...SAMPLE_REPORT, outages } })).toMatchObject({
    ok: false,
    detail: "writes were still unavailable when the load ended",
  });
});

test("verifyExpectation: near a value, by its own unit or by percent, whichever is more", () => {
  const near = (value: number, within: number, percent?: number) =>
    verify({ ...ASIA, metric: "strongReadMs", near: { value, within, ...(percent === undefined ? {} : { percent }) } });
  expect(near(222, 3)).toMatchObject({ name: "asia-southeast1 strongReadMs p50 = 222 ± 3 ms", ok: true });
  expect(near(194, 3, 10)).toMatchObject({
    ok: false,
    detail: "found 224 ms, which misses = 194 ± 19.4 by 10.6 ms",
  });
  expect(near(205, 3, 10).ok).toBe(true);
});

test("verifyExpectation: a phase, an error code, a workload's count, an exposure and P(visible after t) are found", () => {
  const phase = SAMPLE_REPORT.phases.find(({ recorded }) => recorded)?.name;
  expect(verify({ ...ASIA, metric: "writeMs", phase, above: 0 })).toMatchObject({
    name: `asia-southeast1 in ${phase} writeMs p50 > 0 ms`,
    ok: true,
  });
  const [first] = SAMPLE_REPORT.workloads;
  const [count = "", value] = Object.entries(first?.counts ?? {})[0] ?? [];
  expect(verify({ metric: "workload", workload: first?.name, count, equals: value }).ok).toBe(true);
  const code = { metric: "operations.errors", code: "deadline_exceeded", region: "asia-southeast1" };
  const errors = SAMPLE_REPORT.regions[1]?.operations.errors;
  expect(verify({ ...code, equals: errors?.deadline_exceeded }).ok).toBe(true);
  const { points = [], region } = SAMPLE_REPORT.series.exposure[0] ?? {};
  const worst = Math.max(...points.map(({ entries }) => entries));
  expect(verify({ metric: "rpoExposure.entries", region, equals: worst }).ok).toBe(true);
  const share = { metric: "visibleShare", region: "asia-southeast1" };
  // One probe of 117 was never seen.
  expect(verify({ ...share, after: "10s", above: 0.991, below: 0.992 }).ok).toBe(true);
  expect(verify({ ...share, after: "1ms", equals: 0 }).ok).toBe(true);
});

test("verifyExpectation: exposure of a phase is the largest that was seen in it", () => {
  const { points = [], region } = SAMPLE_REPORT.series.exposure[0] ?? {};
  const start = { name: "start", fromMs: 0, toMs: 10_000, recorded: true, regions: [] };
  const report = { ...SAMPLE_REPORT, phases: [start] };
  const parsed = expectationSchema.parse({
    metric: "rpoExposure.entries",
    region,
    phase: "start",
    equals: points[0]?.entries,
  });
  expect(verifyExpectation(parsed, { ...MEASURED, report })).toMatchObject({ ok: true });
});

test("verifyExpectation: of several outages the worst counts, and one that never ended is worse than any bound", () => {
  const found = verify({ metric: "outages.count", atLeast: 1 });
  expect(found.ok).toBe(true);
  const endless = { ...SAMPLE_REPORT, outages: SAMPLE_REPORT.outages.map((outage) => ({ ...outage, rtoMs: null })) };
  const parsed: Expectation = expectationSchema.parse({ metric: "outages.rtoMs", below: 60_000 });
  expect(verifyExpectation(parsed, { ...MEASURED, report: endless }).ok).toBe(false);
});

test("verifyExpectation: the outages of one fault may be meant", () => {
  const outages = SAMPLE_REPORT.outages.map((outage, i) => ({ ...outage, fault: i === 0 ? "crash" : "cut" }));
  const found = (metric: string, bounds: object): boolean => {
    const parsed = expectationSchema.parse({ metric, fault: "crash", ...bounds });
    return verifyExpectation(parsed, { ...MEASURED, report: { ...SAMPLE_REPORT, outages } }).ok;
  };
  expect(found("outages.count", { equals: 1 })).toBe(true);
  expect(found("outages.rtoMs", { equals: outages[0]?.rtoMs })).toBe(true);
});

const BUSY = "this machine was busy";

test.for([
  [{ ...ASIA, metric: "eventualReadMs", below: 1 }, false], // a duration needs a measured delay
  [{ metric: "staleReads.percent", region: "asia-southeast1", below: 1 }, true],
  [{ metric: "outages.rtoMs", below: 1 }, false], // one of them never ended, which a busy machine cannot explain
  [{ metric: "staleReads.stale", region: "asia-southeast1", equals: 0 }, false],
  [{ metric: "staleReads.readYourWrites", region: "asia-southeast1", below: 1 }, false],
  [{ metric: "durability.lost", equals: 0 }, false],
  [{ ...ASIA, metric: "writeMs", percentile: "count", above: 1_000 }, false],
] as const)(
  "verifyExpectation: a busy machine excuses counts that follow delays, and nothing else: %j",
  ([wanted, isExcused]) => {
    const expectation = expectationSchema.parse(wanted);
    expect(verifyExpectation(expectation, MEASURED).ok).toBe(false);
    const check = verifyExpectation(expectation, { ...MEASURED, busy: BUSY });
    expect([check.ok, check.notJudged]).toEqual(
      isExcused ? [true, `${BUSY}; --on sim does not depend on that`] : [false, undefined],
    );
  },
);

test("verifyExpectation: a check that passes on a busy machine still counts as passed", () => {
  const expectation = expectationSchema.parse({ ...ASIA, metric: "eventualReadMs", below: 10 });
  const check = verifyExpectation(expectation, { ...MEASURED, busy: BUSY });
  expect(check).toEqual(verifyExpectation(expectation, MEASURED));
});

test("verifyExpectation: a metric that is known only within bounds passes only if all of them do, also on a busy machine", () => {
  const bounds = { "replicationLagMs.max": [100, 900], "timeToVisibleMs.max": [10_000, null] } as const;
  const regions = SAMPLE_REPORT.regions.map((row) => ({
    ...row,
    unmeasured: { entries: 1, reads: 0, probes: 1, bounds },
  }));
  const check = (metric: string, bound: object) =>
    verifyExpectation(expectationSchema.parse({ ...ASIA, percentile: "max", metric, ...bound }), {
      ...MEASURED,
      report: { ...SAMPLE_REPORT, regions },
      busy: "this machine was busy",
    });
  const outcomes = [{ below: 500 }, { above: 500 }, { above: 50, below: 1_000 }].map(
    (it) => check("replicationLagMs", it).ok,
  );
  expect(outcomes).toEqual([false, false, true]);
  expect(check("timeToVisibleMs", { below: 1e9 })).toMatchObject({
    ok: false,
    detail: expect.stringContaining("at least 10"),
  });
  expect(check("timeToVisibleMs", { above: 5_000 }).ok).toBe(true);
});

test.for([
  { metric: "staleReads.stale", equals: 0 },
  { metric: "staleReads.percent", below: 1 },
  { metric: "staleReads.readYourWrites", equals: 0 },
  { metric: "operations.failed", equals: 0 },
  { metric: "operations.failedPercent", below: 1 },
  { metric: "probesUnseen", equals: 0 },
  { metric: "catchUpMs", below: 1_000 },
])("verifyExpectation: $metric does not pass where nothing happened", (expectation) => {
  const regions = SAMPLE_REPORT.regions.map((row) => ({
    ...row,
    staleReads: { ...row.staleReads, reads: 0, stale: 0, readYourWrites: 0 },
    operations: { succeeded: 0, failed: 0, errors: {} },
    timeToVisibleMs: null,
    probesUnseen: 0,
  }));
  const parsed = expectationSchema.parse({ ...expectation, region: "asia-southeast1" });
  const check = verifyExpectation(parsed, { ...MEASURED, report: { ...SAMPLE_REPORT, regions, recoveries: [] } });
  expect(check).toMatchObject({ ok: false, detail: "nothing was measured" });
});

// The median is 3.7 ms. Nodes that always wake 0.2 ms late add 1 ms to a local read, which explains a miss of 1.5 ms.
test.for([
  [{ below: 4 }, "passed"],
  [{ below: 2.5 }, "inconclusive"],
  [{ below: 2 }, "failed"],
  [{ above: 4 }, "failed"],
] as const)("verifyExpectation: scheduling delay explains a miss only up to its size: %j", ([bound, outcome]) => {
  const delays = new SchedulingDelays(() => 1_000);
  delays.add("asia-southeast1-a", [0.2]);
  const expectation = expectationSchema.parse({ ...ASIA, metric: "eventualReadMs", ...bound });
  expect(outcomeOf(verifyExpectation(expectation, { ...MEASURED, busy: BUSY, scheduling: delays.summarize() }))).toBe(
    outcome,
  );
});

// Nodes that always wake 50 ms late add 500 ms to a write, which explains an outage of up to 750 ms.
test.for([
  [{ rtoMs: 600, electMs: null }, { equals: 1 }, "inconclusive"],
  [{ rtoMs: 600, electMs: null }, { equals: 2 }, "inconclusive"],
  [{ rtoMs: 600, electMs: null }, { atLeast: 1, atMost: 2 }, "passed"],
  [{ rtoMs: 600, electMs: 20 }, { equals: 2 }, "passed"],
  [{ rtoMs: 600, electMs: null }, { equals: 0 }, "failed"],
  [{ rtoMs: 600, electMs: null }, { equals: 3 }, "failed"],
  [{ rtoMs: 600, electMs: 20 }, { equals: 1 }, "failed"],
  [{ rtoMs: 900, electMs: null }, { equals: 1 }, "failed"],
  [{ rtoMs: null, electMs: null }, { equals: 1 }, "failed"],
] as const)("verifyExpectation: a second outage of %j makes the count %j %s", ([second, bound, outcome]) => {
  const delays = new SchedulingDelays(() => 1_000);
  delays.add("us-east4-a", [49.9]);
  const crash = {
    region: "us-east4",
    atMs: 0,
    rtoMs: 1_500,
    detectMs: 1_300,
    electMs: 20,
    firstCommitMs: 180,
    fault: "crash",
  };
  const report = { ...SAMPLE_REPORT, outages: [crash, { ...crash, atMs: 3_000, ...second }] };
  const expectation = expectationSchema.parse({ metric: "outages.count", ...bound });
  const check = verifyExpectation(expectation, { ...MEASURED, report, busy: BUSY, scheduling: delays.summarize() });
  expect(outcomeOf(check)).toBe(outcome);
});

test("verifyExpectation: a sampled percentile among the failures passes only if its whole range does", () => {
  const row = {
    ...SINGAPORE,
    operations: { ...SINGAPORE.operations, failedByMetric: { writeMs: 9 } },
    writeMs: { ...SINGAPORE.writeMs, p99: 5_000 },
    caveats: { "writeMs.p99": ["failed"] },
    uncertainty: { "writeMs.p99": [230, null] },
  } as const;
  const verifyAbove = (above: number) =>
    verifyExpectation(expectationSchema.parse({ ...ASIA, metric: "writeMs", percentile: "p99", above }), {
      ...MEASURED,
      report: { ...SAMPLE_REPORT, regions: [row], uncertainty: {} },
    });
  expect(verifyAbove(200).ok).toBe(true);
  expect(verifyAbove(1_000)).toMatchObject({ ok: false, detail: expect.stringContaining("the sample cannot decide") });
});

test.for([
  [{ visibleMs: 0, readMs: 4 }, "inconclusive"],
  [{ visibleMs: 20, readMs: 3_080 }, "inconclusive"],
  [{ visibleMs: 110, readMs: 4 }, "passed"],
] as const)("verifyExpectation: a busy machine may have shortened the time to visible: %j", ([measured, outcome]) => {
  const row = {
    ...SINGAPORE,
    timeToVisibleMs: { ...SINGAPORE.writeMs, p50: measured.visibleMs },
    eventualReadMs: { ...SINGAPORE.eventualReadMs, p50: measured.readMs },
  };
  const expectation = expectationSchema.parse({ ...ASIA, metric: "timeToVisibleMs", below: 220 });
  const metrics = { ...MEASURED, report: { ...SAMPLE_REPORT, regions: [row] } };
  expect(outcomeOf(verifyExpectation(expectation, metrics))).toBe("passed");
  expect(outcomeOf(verifyExpectation(expectation, { ...metrics, busy: BUSY }))).toBe(outcome);
});

test.for([
  ["inconclusive", { metric: "replicationLagMs", below: 111 }],
  ["inconclusive", { metric: "strongReadMs", below: 221 }],
  // The link alone takes 110 ms.
  ["failed", { metric: "replicationLagMs", below: 109 }],
  ["failed", { metric: "replicationLagMs", above: 113 }],
  // More than two flushes.
  ["failed", { metric: "strongReadMs", percentile: "p99", below: 220.5 }],
  ["failed", { metric: "eventualReadMs", below: 3 }],
] as const)("verifyExpectation: on a slow drive, a miss is %s for %j", ([verdict, bound]) => {
  const slowFlushMs = { count: 100, min: 3, p50: 3, p90: 3, p95: 3, p99: 3, p999: 3, max: 3 };
  const check = verifyExpectation(expectationSchema.parse({ ...ASIA, ...bound }), {
    ...MEASURED,
    report: { ...SAMPLE_REPORT, failovers: [] },
    slowFlushMs,
  });
  expect([outcomeOf(check), /slow disk.*--on sim/.test(check.notJudged ?? "")]).toEqual([
    verdict,
    verdict !== "failed",
  ]);
});
