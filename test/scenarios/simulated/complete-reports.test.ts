// What a report must not leave out: failed operations, short outages, and the limits of its percentiles.
import { expect, test } from "vitest";
import { withCaveats } from "../../../packages/scenarios/report/src/caveats.ts";
import { renderReportPage } from "../../../packages/scenarios/report/src/html/report-page.ts";
import { renderMarkdown } from "../../../packages/scenarios/report/src/markdown.ts";
import type { Report } from "../../../packages/scenarios/report/src/report.ts";
import { formatReportTable } from "../../../packages/scenarios/report/src/report-table.ts";
import { SchedulingDelays } from "../../../packages/scenarios/scenario/src/recording/scheduling-delays.ts";
import { PRIMARY_REGION_PATH } from "../../../packages/scenarios/scenario/src/settings/apply-settings.ts";
import { runText } from "../../../packages/scenarios/scenario/src/testing/run-text.ts";
import { orderPoints } from "../../../packages/scenarios/sweep/src/sweep.ts";
import { summarizePoint } from "../../../packages/scenarios/sweep/src/sweep-point.ts";

const PAIR = {
  name: "pair",
  primaryRegion: "west",
  regions: ["west", "east"].map((region) => ({ region, datacenters: [`${region}-a`] })),
  clientRegions: ["edge"],
  links: [
    { a: "west", b: "east", rttMs: 150 },
    { a: "edge", b: "east", rttMs: 40 },
    { a: "edge", b: "west", rttMs: 190 },
  ],
};

const writesFrom = (region: string, rest: string): string => `
name: test
workloads: [{ clientRegion: ${region}, ratePerSecond: 10, arrivals: fixed, mix: { write: 100 }, keys: { count: 5 } }]
${rest}`;
const textOf = (report: Report): string => formatReportTable(report, { color: false, width: 200, details: true });

test("report: failed operations rank as the slowest, head every format, and lose a ranking", async () => {
  const failing = await runText(
    writesFrom(
      "east",
      `duration: 5s
timeline: [{ at: 4s, fault: { kind: partition, a: east } }]
expectations:
  - { metric: writeMs, region: east, percentile: p50, below: 300 }
  - { metric: writeMs, region: east, percentile: p99, below: 60000 }`,
    ),
    PAIR,
  );
  expect(failing.checks.slice(0, 2).map(({ ok }) => ok)).toEqual([true, false]);
  expect(failing.regions[0]?.writeMs.p99).toBeGreaterThanOrEqual(5_000);
  expect(textOf(failing)).toMatch(/east +write +15\d ms \/ failed/);
  const failed = `${failing.regions[0]?.operations.failed} operations in east failed`;
  expect(textOf(failing).split("\n\n")[0]).toContain(failed);
  expect(renderMarkdown(failing).split("\n")[0]).toMatch(/\d+ of \d+ operations failed/);
  expect(renderReportPage(failing).split("</header>")[0]).toMatch(/\d+ of \d+ operations failed/);
  const slower = await runText(writesFrom("edge", "duration: 1s"), PAIR);
  const points = [failing, slower].map((report, i) => summarizePoint({ [PRIMARY_REGION_PATH]: i }, [report]));
  expect(orderPoints([{ path: PRIMARY_REGION_PATH, values: [0, 1] }], points)[0]).toBe(points[1]);
});

test("report: marks percentiles with too few samples, and those that scheduling delay dominates", async () => {
  const report = await runText(writesFrom("east", "duration: 1s"), PAIR);
  expect(textOf(report)).toMatch(/east +write +15\d ms \/ 1\d\d ms~\n/);
  const delays = new SchedulingDelays(() => 1_000);
  delays.add(null, [0]);
  delays.add(
    "east-a",
    Array.from({ length: 2_000 }, () => 0),
  );
  // One of a write's ten wake-ups at the most delayed node is late in about 5% of the writes.
  delays.add("west-a", [100, ...Array.from({ length: 199 }, () => 0)]);
  const scheduling = delays.summarize();
  const text = textOf({ ...report, scheduling, regions: report.regions.map((row) => withCaveats(row, scheduling)) });
  expect(text).toMatch(/east +write +15\d ms \/ 1\d\d ms\*~\n/);
  expect(text).toContain("0 / 100 to a write; --on sim has none");
});

test("report: time to visible is the lag less the way to the replica, for clients without a local one", async () => {
  const report = await runText(
    writesFrom("edge", "duration: 2s\nprobes: { timeToVisible: { ratePerSecond: 5 } }"),
    PAIR,
  );
  expect(Math.abs(Number(report.regions[0]?.timeToVisibleMs?.p50) - (75 - 20))).toBeLessThan(2);
});

test("report: a region that found another route during a partition has a recovery line", async () => {
  const regions = [{ region: "west", datacenters: ["west-a", "west-b", "west-c"] }, ...PAIR.regions.slice(1)];
  const timeline = "duration: 12s\ntimeline: [{ at: 1s, for: 10s, fault: { kind: partition, a: leader, b: east } }]";
  const text = textOf(await runText(writesFrom("west", timeline), { ...PAIR, regions }));
  expect(text.match(/^recovery .*/gm)).toEqual([
    expect.stringMatching(/east fell behind during .* as soon as it ended/),
  ]);
});

test.for([
  ["kill, target: west", "", null],
  ["slow-disk, target: west, flushMs: 1", "", expect.stringContaining("add primaryDown: true")],
  ["pause, target: west", ", primaryDown: true", null],
] as const)(
  "report: two regions fail over only if the primary is known to be down: %s%s",
  async ([fault, field, failure]) => {
    const timeline = `duration: 8s
timeline:
  - { at: 1s, fault: { kind: partition, a: west } }
  - { at: 2s, fault: { kind: ${fault} } }
  - { at: 6s, fault: { kind: failover, to: east, force: true${field} } }`;
    const { faults, failovers } = await runText(writesFrom("west", timeline), PAIR);
    expect(faults[2]?.failure).toEqual(failure);
    // One second of writes is lost, five seconds before the failover.
    const seconds = failovers.map(({ certificate }) =>
      [certificate?.spanMs, certificate?.oldestAgeMs].map((ms) => Math.round(Number(ms) / 1e3)),
    );
    expect(seconds).toEqual(failure === null ? [[1, 5]] : []);
  },
);

test("report: calls that had to reconnect are counted in every format", async () => {
  const quiet = writesFrom("edge", "duration: 100s").replace("ratePerSecond: 10", "clients: 1, ratePerSecond: 0.025");
  const report = await runText(quiet, PAIR);
  for (const text of [textOf(report), renderMarkdown(report), renderReportPage(report)]) {
    expect(text).toMatch(/to reconnect, because their client had been idle: [12] of \d+ in edge/);
  }
  expect(textOf(await runText(writesFrom("edge", "duration: 2s"), PAIR))).not.toContain("reconnect");
});
