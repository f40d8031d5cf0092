// A report with a failed check opens with that check, its time and its cause, whatever else happened in the run.
import { expect, test } from "vitest";
import { renderReportPage } from "../../../packages/scenarios/report/src/html/report-page.ts";
import { type Report, reportSchema } from "../../../packages/scenarios/report/src/report.ts";
import { withVerdicts } from "../../../packages/scenarios/report/src/with-verdicts.ts";
import { runText } from "../../../packages/scenarios/scenario/src/testing/run-text.ts";

const TOPOLOGY = {
  name: "pair",
  primaryRegion: "west",
  regions: [
    { region: "west", datacenters: ["west-a", "west-b", "west-c"] },
    { region: "east", datacenters: ["east-a"] },
  ],
  links: [{ a: "west", b: "east", rttMs: 100 }],
};
const LOAD = { ratePerSecond: 10, arrivals: "fixed", keys: { count: 5 } };
const WRITES = { ...LOAD, clientRegion: "west", mix: { write: 100 } };
const PARTITION = { at: "1s", for: "3s", fault: { kind: "partition", a: "east" } };
const SLOW_DISK = { at: "7s", for: "2s", fault: { kind: "slow-disk", target: "west", flushMs: 60 } };

async function run(fields: object): Promise<Report> {
  const scenario = { name: "test", duration: "11s", workloads: [WRITES], timeline: [PARTITION, SLOW_DISK], ...fields };
  return reportSchema.parse(JSON.parse(JSON.stringify(await runText(JSON.stringify(scenario), TOPOLOGY))));
}

test("failed checks: the first paragraph, episode and chart are those of the check, and not of a larger episode", async () => {
  const report = await run({ expectations: [{ metric: "writeMs", region: "west", percentile: "p99", below: 20 }] });
  expect(report.answer?.map(({ text }) => text).slice(0, 3)).toEqual([
    expect.stringMatching(
      /^The check "west writeMs p99 < 20 ms" failed in west from 7\.\d\d s to [89]\.\d\d s, during a slow disk in west: found \d/,
    ),
    expect.stringMatching(/^Writes in west took about/),
    expect.stringMatching(/^East fell behind/),
  ]);
  expect(/<figcaption><strong>([^<]*)/.exec(renderReportPage(report))?.[1]).toBe("Writes");
});

test("failed checks: each has the time of its own fault", async () => {
  const inEast = [
    { metric: "replicationLagMs", percentile: "p99", below: 1_000 },
    { metric: "recovery.peakLagMs", below: 1_000 },
    { metric: "rpoExposure.entries", below: 10 },
    { metric: "staleReads.percent", below: 1 },
    { metric: "staleReads.stalenessMs", percentile: "max", below: 1_000 },
    { metric: "strongReadMs", percentile: "p99", below: 1_000 },
    { metric: "timeAboveMs", of: "replicationLagMs", threshold: "1s", below: 100 },
  ];
  const kill = { at: "7s", for: "2s", fault: { kind: "kill", target: "leader" } };
  const { checks } = await run({
    probes: { availability: {} },
    timeline: [{ ...PARTITION, for: "4s" }, kill],
    workloads: [WRITES, { ...LOAD, clientRegion: "east", mix: { eventualRead: 50, strongRead: 50 } }],
    expectations: [...inEast.map((it) => ({ ...it, region: "east" })), { metric: "outages.rtoMs", below: 500 }],
  });
  const between = (fromMs: number, toMs: number) => expect.toSatisfy((atMs) => fromMs <= atMs && atMs <= toMs);
  expect(checks.filter(({ ok }) => !ok).map(({ violation }) => violation)).toMatchObject([
    ...inEast.map(() => ({ regions: ["east"], faults: [0], fromMs: between(800, 2_500), toMs: between(4_500, 7_000) })),
    { regions: ["west"], faults: [1], fromMs: between(6_900, 7_100) },
  ]);
  expect(checks[inEast.length]?.detail).toMatch(/, for writes from west$/);
});

test("failed checks: one that fails only with --strict opens the saved answer too", async () => {
  const report = await run({ duration: "1s", timeline: [], workloads: [{ ...WRITES, mix: { strongRead: 100 } }] });
  expect(report.answer?.[0]?.text).not.toContain("The check");
  expect(withVerdicts(report, { isStrict: true }).answer?.[0]?.text).toMatch(/^The check "durability: /);
});
