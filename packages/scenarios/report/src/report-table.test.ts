import { expect, test } from "vitest";
import { leaveUnchecked, type Report } from "./report.ts";
import { formatReportTable, formatVerdict } from "./report-table.ts";
import { SAMPLE_REPORT, SINGAPORE } from "./testing/sample-report.ts";

const DETAILED = formatReportTable(SAMPLE_REPORT, { color: false, width: 100, details: true });

function briefOf(fields: Partial<Report> = {}): string {
  return formatReportTable({ ...SAMPLE_REPORT, ...fields }, { color: false, width: 100, details: false });
}

function cellsOf(text: string, start: string): readonly string[] {
  return text
    .split("\n")
    .filter((line) => line.startsWith(start))
    .flatMap((row) => row.split(/ {2,}/).slice(1));
}

test("formatReportTable: the answer comes first, then the medians of each phase, then the checks", () => {
  expect(briefOf()).toMatch(
    /^The check "links: .*\n3 acknowledged writes were lost.*medians by phase +calm +cable cut\n.*✓ /s,
  );
  expect(cellsOf(briefOf(), "asia-southeast1 ")).toEqual(["write", "229 ms", "431 ms"]);
});

test("formatReportTable: a single phase has a row per region, with units, and a dash for what was not measured", () => {
  const text = briefOf({ phases: [] });
  expect(cellsOf(text, "asia-southeast1 ")).toEqual(
    expect.arrayContaining(["231 ms", "224 ms", "3.7 ms", "112 ms", "118 ms", "15.0%", "–"]),
  );
});

test("formatReportTable: the p99 of the lag stands beside its median", () => {
  const replicationLagMs = { ...SINGAPORE.writeMs, p50: 112, p99: 987 };
  expect(briefOf({ phases: [], regions: [{ ...SINGAPORE, replicationLagMs }] })).toMatch(/ p99 .* 112 ms +987 ms /s);
});

test("formatReportTable: a range from sampling or from missing data is shown, in a readable unit", () => {
  const replicationLagMs = { ...SINGAPORE.writeMs, p50: 1_662_930 };
  const uncertainty = { "replicationLagMs.p50": [1_600_000, 1_740_000] } as const;
  const unmeasured = { entries: 0, reads: 1, probes: 0, bounds: { "staleReads.percent": [5, 15] } } as const;
  const text = briefOf({ phases: [], regions: [{ ...SINGAPORE, replicationLagMs, uncertainty, unmeasured }] });
  expect(cellsOf(text, "asia-southeast1 ")).toEqual(expect.arrayContaining(["27.7 min ±5%", "5.0% to 15.0%"]));
});

test("formatReportTable: the details add p99, outages, failovers, stale keys and workloads", () => {
  const lines = [
    "asia-southeast1 write 231 ms / 234 ms 229 ms / 232 ms 431 ms / 434 ms",
    "outage no write for 4170 ms from 9.13 s (kill us-east4-a, seen from us-west2)",
    "failover planned to us-east4 at 4.40 s, epoch 1: nothing lost",
    'stale ["cart"] read from asia-southeast1: 11 of 61 reads stale',
    "workload bank (bank, us-east4): transfers 71, conflicts 16, snapshots 27",
    "1,234 acknowledged writes, 3 lost, 0 of them uncertified",
  ];
  for (const line of lines) {
    expect([line, ...[DETAILED, briefOf()].map((text) => text.replace(/\s+/g, " ").includes(line))]).toEqual([
      line,
      true,
      false,
    ]);
  }
});

test("formatReportTable: failures, unseen probes and the scenario's checks are reported", () => {
  expect(briefOf()).toContain("asia-southeast1: 3 operations failed (deadline_exceeded 2, unreachable 1)");
  expect(briefOf()).toContain("asia-southeast1: 1 probe not seen in time");
  expect(briefOf({ phases: [] })).toContain("✓ asia-southeast1 eventualReadMs p50 < 10 ms: found 3.7 ms");
  expect(formatVerdict(SAMPLE_REPORT, { color: false })).toBe(
    "1 of 2 checks failed. 3 of 611 operations failed (0.49%).",
  );
});

test("formatReportTable: passed checks share a line where needed, and failed or inconclusive ones never do", () => {
  const passed = (name: string) => ({ name, ok: true, detail: "found 0" });
  const checks = [
    ...Array.from({ length: 40 }, (_, i) => passed(`expectation ${i}`)),
    ...["durability: kept", "run: done"].map(passed),
    { name: "links: as configured", ok: false, detail: "1 of 3 are off" },
    leaveUnchecked(passed("consistency: checked"), "no operation"),
  ];
  expect(briefOf({ checks }).split("\n\n").at(-1)?.split("\n")).toEqual([
    "✗ links: as configured: 1 of 3 are off",
    "? consistency: checked: inconclusive: found 0",
    "✓ 40 of the scenario's checks, and the built-in checks: durability, run",
  ]);
  const detailed = formatReportTable({ ...SAMPLE_REPORT, checks }, { color: false, width: 100, details: true });
  expect(detailed.match(/^✓ /gm)).toHaveLength(42);
});

test("formatReportTable: nothing is wider than the terminal of 100 columns", () => {
  const lines = `${DETAILED}\n${briefOf({ phases: [] })}`.split("\n");
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(100);
});

test("formatReportTable: colour is used only when it is allowed", () => {
  const ansiStart = `${String.fromCharCode(27)}[`;
  expect(DETAILED).not.toContain(ansiStart);
  expect(formatReportTable(SAMPLE_REPORT, { color: true, width: 100, details: true })).toContain(ansiStart);
});
