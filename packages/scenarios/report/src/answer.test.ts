import { expect, test } from "vitest";
import { answerOf, paragraphText } from "./answer.ts";
import { renderReportPage } from "./html/report-page.ts";
import { renderMarkdown } from "./markdown.ts";
import type { RegionRow } from "./region-schema.ts";
import type { Report } from "./report.ts";
import { formatReportTable } from "./report-table.ts";
import { detailsOf } from "./summary.ts";
import { SAMPLE_REPORT, SINGAPORE, VIRGINIA } from "./testing/sample-report.ts";

const NONE = { count: 0, min: 0, p50: 0, p90: 0, p99: 0, p999: 0, max: 0 };
const NO_READS = { ...VIRGINIA.staleReads, reads: 0, stale: 0 };
const CALM: Report = {
  ...SAMPLE_REPORT,
  checks: [],
  faults: [],
  outages: [],
  failovers: [],
  phases: SAMPLE_REPORT.phases.slice(0, 2),
  series: { ...SAMPLE_REPORT.series, clients: [] },
  durability: { ...SAMPLE_REPORT.durability, lost: 0, lostUncertified: 0 },
};

function textOf(report: Report): readonly string[] {
  return answerOf(report, { isComplete: false }).map(paragraphText);
}

function headlineOf(...regions: readonly RegionRow[]): string | undefined {
  return answerOf({ ...CALM, regions }, { isComplete: false })[0]?.headline;
}

test("answerOf: a steady run leads with the reads of the farthest region, and with lag", () => {
  expect(textOf(CALM)).toEqual([
    "From Singapore, a strong read takes 224 ms, an eventual read 3.7 ms; 15.0% of those are stale. Replication lag is 112 ms in Singapore.",
  ]);
});

test("answerOf: lost writes come first, then other episodes, then what a failover changed", () => {
  expect(textOf({ ...SAMPLE_REPORT, checks: [] })).toEqual([
    "3 acknowledged writes were lost, all listed in the failover's certificate. Writes from Los Angeles were unavailable from 16.02 s until the end.",
    expect.stringMatching(
      /^Writes from Los Angeles were unavailable for 4170 ms, from 9.13 s to 13.30 s, during the crash of us-east4-a\./,
    ),
    "Singapore is now the primary region.",
  ]);
});

test("answerOf: failed checks come before everything, and those that may explain the others first", () => {
  const names = [
    "a writeMs p99 < 1 ms",
    "b writeMs p99 < 1 ms",
    "function order: no assertion failed",
    "script: setup",
  ];
  const violation = {
    metric: "writeMs",
    regions: ["us-east4"],
    fromMs: 9_200,
    toMs: null,
    faults: [],
    hasOthers: true,
  };
  const checks = names.map((name, i) => ({ name, ok: false, detail: "why", ...(i === 0 && { violation }) }));
  expect(textOf({ ...SAMPLE_REPORT, checks })[0]).toBe(
    'The check "script: setup" failed: why. The check "function order" failed. The check "a writeMs p99 < 1 ms" failed in Virginia ' +
      "from 9.20 s until the end, while no fault was active, and at other times. 1 more check failed.",
  );
});

test("answerOf: without a failover, a region that cannot write is told from those that can", () => {
  expect(textOf({ ...SAMPLE_REPORT, failovers: [] }).join(" ")).toContain(
    "When the load ended, writes from Virginia and Singapore succeeded, but Los Angeles had not recovered.",
  );
});

test("answerOf: a loss that no failover explains comes first", () => {
  expect(textOf({ ...CALM, durability: { ...CALM.durability, lost: 2, lostUncertified: 2 } })[0]).toBe(
    "The log lacks 2 acknowledged writes that no certificate lists.",
  );
});

test("answerOf: a median that changes between phases is not pooled", () => {
  expect(textOf({ ...CALM, phases: SAMPLE_REPORT.phases })).toEqual([
    "In phase cable cut, the median write in Singapore rose from 229 ms to 431 ms.",
  ]);
});

test("answerOf: a long backlog has clock times, and a peak without an upper bound reads as one", () => {
  const backlog = { region: "asia-southeast1", fromMs: 7_200_000, toMs: 9_180_000, peakLagMs: 762_000 };
  const phases = [{ name: "day", fromMs: 0, toMs: 86_400_000, recorded: true, regions: [] }];
  const headlineWith = (fields: object): string | undefined =>
    answerOf({ ...CALM, phases, backlogs: [{ ...backlog, ...fields }] }, { isComplete: false })[0]?.headline;
  expect(headlineWith({})).toBe("Singapore fell behind from 02:00 to 02:33, by up to 12.7 min.");
  expect(headlineWith({ toMs: 7_203_000, peakLagMs: 2_000 })).toContain("from 02:00:00 to 02:00:03");
  expect(headlineWith({ uncertainty: { peakLagMs: [700_000, null] } })).toContain(", by at least 11.7 min.");
  expect(headlineWith({ uncertainty: { peakLagMs: [0, 1_800_000] } })).toContain(", by at most 30.0 min.");
});

test("answerOf: expectations that differ only in their bound share a paragraph", () => {
  const query = { of: "replicationLagMs", region: "asia-southeast1", phase: null, intervalMs: null, threshold: 1_000 };
  const row = { ...query, timeMs: 0, totalMs: 60_000, periodCount: 0, longestPeriods: [] };
  const texts = textOf({ ...CALM, timesAbove: [row, { ...row }, { ...row, threshold: 2_000 }] });
  expect(texts.filter((it) => it.includes("never above"))).toHaveLength(2);
});

test("answerOf: a median that is noise or has few samples says so", () => {
  const caveats = { "strongReadMs.p50": ["few_samples"], "eventualReadMs.p50": ["scheduling"] } as const;
  expect(headlineOf({ ...SINGAPORE, caveats })).toContain("takes 224 ms (n=110), an eventual read 3.7 ms (noisy)");
});

test("answerOf: without reads, the summary is the latency of a write or a transaction", () => {
  const writer = { ...SINGAPORE, strongReadMs: NONE, eventualReadMs: NONE, staleReads: NO_READS };
  expect(headlineOf(writer)).toBe("From Singapore, a write takes 231 ms.");
  const bank = { ...VIRGINIA, strongReadMs: NONE, writeMs: NONE, eventualReadMs: NONE, staleReads: NO_READS };
  expect(headlineOf(bank)).toBe("From Virginia, a transaction takes 19.5 ms.");
});

test("answerOf: regions are compared by what most of them measured", () => {
  expect(headlineOf(VIRGINIA, { ...SINGAPORE, strongReadMs: NONE })).toContain("From Singapore, a write takes 231 ms");
});

test("answerOf: where only eventual reads were made, they are the answer", () => {
  expect(headlineOf({ ...VIRGINIA, strongReadMs: NONE, writeMs: NONE, transactionMs: NONE })).toBe(
    "From Virginia, an eventual read takes 2.3 ms.",
  );
});

test("answerOf: a run that measured nothing has no answer", () => {
  expect(
    headlineOf({ ...VIRGINIA, strongReadMs: NONE, writeMs: NONE, transactionMs: NONE, eventualReadMs: NONE }),
  ).toBeUndefined();
});

test.for([
  [6_000, "Despite the fault, no operation failed"],
  [1_000, "but the run recorded no operation during the fault."],
  [20_000, "but the run recorded no operation during the fault."],
] as const)("answerOf: with a fault from 5 s to 9 s and operations at %i ms, it says '%s'", ([atMs, expected]) => {
  const faults = SAMPLE_REPORT.faults.slice(0, 1).map((fault) => ({ ...fault, atMs: 5_000, endedAtMs: 9_000 }));
  const clients = SAMPLE_REPORT.series.clients.map(({ region, points }) => ({
    region,
    points: points.slice(0, 1).map((point) => ({ ...point, atMs, succeeded: 5, failed: 0 })),
  }));
  expect(textOf({ ...CALM, regions: [VIRGINIA], faults, series: { ...CALM.series, clients } }).join()).toContain(
    expected,
  );
});

test("answerOf: the bottleneck is what was full, and a mean utilization is called a mean", () => {
  const machines = [
    { datacenter: "a", resource: "cpu", utilizationPercent: 21 },
    { datacenter: "a", resource: "disk", utilizationPercent: 40 },
  ] as const;
  const full = { from: "a", to: "a", resource: "cpu", phase: "measure", fromMs: 4_000, toMs: 6_000 } as const;
  const saturation = [{ ...full, bytesPerSecond: 0, utilizationPercent: 100, lagGrowthMsPerSecond: 0 }];
  const mean = "Averaged over the run, the busiest resource is the disk of a, 40.0% utilized.";
  const [calm, overloaded] = [[], saturation].map((it) => textOf({ ...CALM, machines, saturation: it }).join(" "));
  expect(calm).toContain(mean);
  expect(calm).not.toContain("bottleneck");
  expect(overloaded).toContain(`The bottleneck is the CPU of a, which was full. ${mean}`);
});

test.for([
  [[900, 2_900], true],
  [[0.31, 2_000], false],
  [[0, null], false],
] as const)("answerOf: the start of an election within %j ms is stated: %s", ([range, isStated]) => {
  const outages = SAMPLE_REPORT.outages
    .slice(0, 1)
    .map((it) => ({ ...it, detectMs: 1_000, uncertainty: { detectMs: range } }));
  const report = { ...CALM, faults: SAMPLE_REPORT.faults, outages };
  expect(/election began/i.test(textOf(report).join(" "))).toBe(isStated);
  expect(detailsOf(report)[0]?.lines[0]?.includes("detect")).toBe(isStated);
});

test("answerOf: the first paragraph says that the machine was busy, in every format", () => {
  const report = { ...CALM, busy: "this machine was busy (10 % of its timers were 40.0 ms late or more)" };
  const caveat = "These times and stale reads are unreliable: this machine was busy.";
  expect(textOf(report)).toEqual([`${caveat} ${textOf(CALM)[0]}`]);
  expect(formatReportTable(report, { color: false, width: 100, details: false })).toContain(
    `${caveat}\nFrom Singapore`,
  );
  expect(renderMarkdown(report)).toContain(`**${caveat} From Singapore`);
  expect(renderReportPage(report)).toContain(`${caveat} From Singapore`);
});
