// Every library scenario meets its expectations on virtual time under one seed, has episodes that agree with its series, states only
// numbers that are results of report.json, and fits one screen. Other seeds are in scenario-seeds.test.ts.

import { basename } from "node:path";
import { importSampling } from "@kvorum/sampling";
import { answerOf, formatReportTable, isReportOk, paragraphText, reportSchema, runScenario } from "@kvorum/scenario";
import { libraryFiles } from "@kvorum/scenario/find";
import { loadScenarioFile } from "@kvorum/scenario/loading";
import { compareEpisodes } from "@kvorum/scenario/testing/compare-episodes";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import { expect, test } from "vitest";
import { findUnexplainedNumbers } from "../../support/answer-numbers.ts";

/** A day of virtual time takes minutes. */
const LONG = { tags: ["full"], timeout: 1_800_000 };
/** The paths of the report and the verdict, each after an empty line. */
const LINES_AFTER_TABLE = 5;

/** The others run only in the full suite. */
const IN_EVERY_RUN = [
  "adversary.yaml",
  "bank.yaml",
  "cart-merge.ts",
  "deploy-latency-table.yaml",
  "gray-failure.yaml",
  "long-partition.yaml",
  "planned-failover.yaml",
  "read-your-writes.yaml",
  "region-partition.yaml",
  "replication-lag.yaml",
  "southern-users.yaml",
  "thin-link.yaml",
  "write-capacity.yaml",
];

test("scenarios: those of every run exist", () => {
  expect(libraryFiles().map((path) => basename(path))).toEqual(expect.arrayContaining(IN_EVERY_RUN));
});

for (const path of libraryFiles()) {
  const { scenario, play, topology } = await loadScenarioFile(path, importScripts);
  const { seed, regionLeaseMs, operationsOpenMax, scale, phases } = scenario;
  const options = phases.some(({ durationMs }) => durationMs >= 3_600_000)
    ? LONG
    : { tags: IN_EVERY_RUN.includes(basename(path)) ? [] : ["full"] };
  test(`scenarios: ${basename(path)} meets its expectations`, options, async () => {
    await using cluster = await createSimCluster({ topology, seed, regionLeaseMs, operationsOpenMax });
    const report = await runScenario({
      importSampling,
      scenario,
      cluster,
      ...(play === null ? {} : { play }),
      importScripts,
      command: "",
      version: "test",
    });
    expect(report.checks.filter((check) => !check.ok || (scale > 1 && check.notJudged))).toEqual([]);
    expect(isReportOk(report)).toBe(true);
    // The backlog of last-week.csv's counts beyond the link's capacity lasts 77 minutes.
    for (const { timeMs } of scenario.name === "last-week" ? (report.timesAbove ?? []) : []) {
      expect(Math.abs(timeMs / 60_000 - 77)).toBeLessThan(8);
    }
    expect(compareEpisodes(report)).toEqual([]);
    const saved = reportSchema.parse(JSON.parse(JSON.stringify(report)));
    expect(saved.answer?.map(({ text }) => text)).toEqual(answerOf(saved, { isComplete: true }).map(paragraphText));
    expect(findUnexplainedNumbers(saved)).toEqual([]);
    const lines = formatReportTable(report, { color: false, width: 100, details: false }).split("\n");
    expect(lines.length + LINES_AFTER_TABLE).toBeLessThanOrEqual(scenario.name === "replication-lag" ? 30 : 40);
    expect(lines.filter((line) => line.length > 100)).toEqual([]);
  });
}
