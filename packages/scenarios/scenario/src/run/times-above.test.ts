import { answerOf, paragraphText, type Report } from "@kvorum/report";
import { expect, test } from "vitest";
import { MINIMAL, problemsOf } from "../testing/minimal-scenario.ts";
import { runText } from "../testing/run-text.ts";

const [PRIMARY, REMOTE] = ["us-east4", "asia-southeast1"];
const LAG = `metric: timeAboveMs, of: replicationLagMs, region: ${REMOTE}`;

function run(text: string, { bandwidthBytesPerSecond = 1e8, remote = ["b"] } = {}): Promise<Report> {
  return runText(`name: t\n${text}`, {
    name: "t",
    primaryRegion: PRIMARY,
    regions: [
      { region: PRIMARY, datacenters: ["a"] },
      { region: REMOTE, datacenters: remote },
    ],
    links: [{ a: PRIMARY, b: REMOTE, rttMs: 20, bandwidthBytesPerSecond }],
  });
}

function writer(region: string, more: string): string {
  return `{ clientRegion: ${region}, arrivals: fixed, mix: { write: 100 }, keys: { count: 100 }, ${more} }`;
}

test("timeAboveMs: lag behind an overloaded link is above a threshold for the time that arithmetic gives", async () => {
  const report = await run(
    `phases: [{ name: calm, duration: 5s }, { name: rush, duration: 20s, load: 3 }, { name: after, duration: 35s }]
workloads: [${writer(PRIMARY, "ratePerSecond: 10, valueSizeBytes: 20000")}]
expectations:
  - { ${LAG}, threshold: 2s, atMost: 20s }
  - { ${LAG}, threshold: 2s, phase: rush, atMost: 20s }
  - { ${LAG}, threshold: 15s, equals: 0 }`,
    { bandwidthBytesPerSecond: 400_000 },
  );
  // The link carries 20 writes a second. At 30 a second, the oldest entry is 2 s old after 6 s. The backlog of 200 entries then shrinks by
  // 10 a second, and an entry waits 2 s behind 40 of them: it is committed 16 s after the rush, and applied 2 s later.
  const [all, rush, never] = (report.timesAbove ?? []).map(({ timeMs }) => timeMs / 1_000);
  expect(Math.abs((all ?? 0) - (20 - 6 + 18))).toBeLessThan(1.5);
  expect(Math.abs((rush ?? 0) - (20 - 6))).toBeLessThan(0.6);
  expect(never).toBe(0);
  expect(report.checks.slice(0, 3).map(({ ok }) => ok)).toEqual([false, true, true]);
  expect(report.checks[0]?.name).toBe("asia-southeast1 time with replicationLagMs above 2 s ≤ 20s");
  expect(answerOf(report, { isComplete: false }).map(paragraphText)[1]).toMatch(
    /^Replication lag in Singapore was above 2 s for 3\d\.\d s in 1 minute\. That was /,
  );
});

test("timeAboveMs: a datacenter that is down keeps falling behind, although another one serves its region", async () => {
  const report = await run(
    `duration: 20s
workloads: [${writer(PRIMARY, "ratePerSecond: 10")}]
timeline: [{ at: 10s, fault: { kind: kill, target: c } }]
expectations: [{ ${LAG}, threshold: 1s, atMost: 5s }]`,
    { remote: ["b", "c"] },
  );
  expect(Math.abs((report.timesAbove?.[0]?.timeMs ?? 0) - 9_000)).toBeLessThan(200);
  expect(report.checks[0]?.ok).toBe(false);
});

test("timeAboveMs: a partition has no lag until there is a write to miss", async () => {
  const ramp = Object.entries({ 0: 10, 2000: 10, 2001: 0, 14000: 0, 14001: 10 }).map(
    ([ms, rate]) => `{ at: ${ms}ms, ratePerSecond: ${rate} }`,
  );
  const report = await run(
    `duration: 22s
workloads: [${writer(PRIMARY, `ramp: [${ramp}]`)}]
timeline: [{ at: 4s, fault: { kind: partition, a: ${REMOTE} } }]
expectations: [{ ${LAG}, threshold: 1s, atMost: 5s }]`,
  );
  // Writes resume at 14 s, and the first is 1 s old at 15 s.
  expect(Math.abs((report.timesAbove?.[0]?.timeMs ?? 0) - 7_000)).toBeLessThan(200);
});

test("timeAboveMs: an interval counts whole if more of its operations were slow or failed than its percentile or share allows", async () => {
  const remote = `metric: timeAboveMs, region: ${REMOTE}, atMost: 1m`;
  const report = await run(`duration: 60s
workloads: [${writer(REMOTE, "ratePerSecond: 10")}]
timeline:
  - { at: 7s, for: 10s, fault: { kind: slow-link, a: ${PRIMARY}, b: ${REMOTE}, rttMs: 200 } }
  - { at: 32s, for: 12s, fault: { kind: partition, a: ${PRIMARY}, b: ${REMOTE} } }
expectations:
  - { ${remote}, of: writeMs.p50, threshold: 80ms }
  - { ${remote}, of: writeMs.p90, threshold: 80ms }
  - { ${remote}, of: writeMs.p50, threshold: 1m }
  - { ${remote}, of: operations.failedPercent, threshold: 50 }
  - { ${remote}, of: operations.failedPercent, threshold: 50, interval: 20s }`);
  const starts = report.timesAbove?.map(({ longestPeriods }) => longestPeriods.map(({ fromMs }) => fromMs / 1_000));
  // Writes are slow in 30% of the first interval and 70% of the second. Those due from 32 s to about 39 s reach their timeout of 5 s.
  expect(starts?.[0]).toContain(10);
  expect(report.timesAbove?.[1]?.longestPeriods).toContainEqual({ fromMs: 0, toMs: 20_000 });
  expect(starts?.slice(2)).toEqual([[30], [30], []]);
  expect(report.timesAbove?.slice(2).map(({ timeMs }) => timeMs)).toEqual([10_000, 10_000, 0]);
});

test("timeAboveMs: an interval without operations is unknown unless no load is scheduled, and a metric without any fails", async () => {
  const primary = `metric: timeAboveMs, region: ${PRIMARY}, threshold: 1s, atMost: 0`;
  const report = await run(`phases: [{ name: day, duration: 20s }, { name: night, duration: 20s }]
workloads: [${writer(PRIMARY, "ratePerSecond: 0.25, phases: [day]")}]
expectations:
  - { ${primary}, of: writeMs.p99 }
  - { ${primary}, of: writeMs.p99, interval: 1s }
  - { ${primary}, of: strongReadMs.p99 }
  - { ${primary}, of: replicationLagMs }`);
  expect(report.checks.slice(0, 4).map(({ ok, detail }) => [ok, detail])).toEqual([
    [true, "found 0 ms"],
    [false, "found between 0 ms and 15.0 s: not everything could be measured"],
    [false, "nothing was measured"],
    [false, "nothing was measured"],
  ]);
});

test.for([
  ["metric: timeAboveMs, of: writeMs, threshold: 1s, atMost: 1m", "of: expected replicationLagMs"],
  ["metric: timeAboveMs, of: writeMs.p99, threshold: 1%, atMost: 1m", "threshold: expected a duration"],
  ["metric: timeAboveMs, of: operations.failedPercent, threshold: 50ms, atMost: 1m", "is a number below 100"],
  ["metric: timeAboveMs, of: replicationLagMs, threshold: 1s, interval: 1m, atMost: 1m", "it has no interval"],
  ["metric: operations.failed, atMost: 1m", "atMost: expected a number: this bound is not a time"],
] as const)("timeAboveMs: { %s } is refused", ([fields, message]) => {
  expect(problemsOf(`${MINIMAL}expectations: [{ ${fields}, region: us-east4 }]`)).toEqual([
    expect.stringContaining(message),
  ]);
});
