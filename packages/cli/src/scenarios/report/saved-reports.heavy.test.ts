import { utimesSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { SAMPLE_REPORT } from "@kvorum/report/testing/sample-report";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { type Report, writeReport } from "@kvorum/scenario";
import { Command } from "commander";
import { beforeAll, expect, test } from "vitest";
import { openerFor } from "../../frame/open-page.ts";
import { runProgram } from "../../frame/run-program.ts";
import { type CommandOutput, createTestContext } from "../../testing/test-context.ts";
import { createReportCommand } from "../report.ts";
import { runReportOpen } from "./saved-reports.ts";

const directory = createSharedDirectory();

/** The sample with doubled client latency in Virginia, and a failing result. */
const SLOWER: Report = {
  ...SAMPLE_REPORT,
  seed: 8,
  regions: SAMPLE_REPORT.regions.map((row) => ({
    ...row,
    writeMs: {
      ...row.writeMs,
      count: 5_000,
      min: row.writeMs.min * 2,
      p50: row.writeMs.p50 * 2,
      p90: row.writeMs.p90 * 2,
      p99: row.writeMs.p99 * 2,
      p999: row.writeMs.p999 * 2,
      max: row.writeMs.max * 2,
    },
    cdf: {},
  })),
  checks: SAMPLE_REPORT.checks.map((check) => ({ ...check, ok: false })),
};

beforeAll(async () => {
  await writeReport(SAMPLE_REPORT, join(directory, "reports", "before"));
  await writeReport(SLOWER, join(directory, "reports", "after"));
  utimesSync(join(directory, "reports", "before", "report.html"), 1, 1);
});

async function run(...words: readonly string[]): Promise<CommandOutput> {
  const { context, output } = createTestContext(directory);
  const program = new Command("kvorum").addCommand(createReportCommand(context));
  await runProgram(context, program, ["report", ...words]);
  return output;
}

test("report show: reprints a report's table, from its directory or its file", async () => {
  const fromDirectory = await run("show", "reports/before");
  expect(fromDirectory.stdout).toContain("1 of 2 checks failed.");
  expect(fromDirectory.exitCode).toBe(0);
  expect(await run("show", "reports/before/report.json")).toEqual(fromDirectory);
  expect(JSON.parse((await run("show", "reports/before", "--json")).stdout)).toEqual(SAMPLE_REPORT);
});

test("report show: a file that is not a report is rejected with exit code 2", async () => {
  expect((await run("show", "reports/nowhere")).exitCode).toBe(2);
  expect((await run("show", "reports/before/summary.md")).exitCode).toBe(2);
});

test("report compare: opens with the largest change, and omits what did not change", async () => {
  const { stdout } = await run("compare", "reports/before", "reports/after");
  expect(stdout).toMatch(/^Write latency in Singapore rose from 231 ms to 462 ms/);
  expect(stdout).toContain("asia-southeast1 eventualReadMs p50 < 10 ms: ✓ → ✗\n");
  expect(stdout).toContain("setups differ: seed: 7 in A, 8 in B\n");
  expect(stdout).not.toMatch(/strong ?read|lost writes|distance/i);
  expect((await run("compare", "reports/before", "reports/before")).stdout).toMatch(/^No significant difference\./);
});

test("report compare --details: adds every metric, and marks significant differences", async () => {
  const { stdout, exitCode } = await run("compare", "reports/before", "reports/after", "--details");
  expect(stdout).toMatch(/writeMs +101 → 5000 +6\.1 ms → 12\.2 ms +2\.00 ≠/);
  expect(stdout).toContain("asia-southeast1 eventualReadMs p50 < 10 ms: ✓ → ✗ ≠");
  expect(stdout).toContain("lost writes: 3 → 3");
  expect(stdout.split("\n").filter((line) => line.length > 100)).toEqual([]);
  expect(exitCode).toBe(0);
});

test("report compare --fail-on-difference: exit code 1 for two that differ, 0 for one and itself", async () => {
  expect((await run("compare", "reports/before", "reports/after", "--fail-on-difference")).exitCode).toBe(1);
  const same = await run("compare", "reports/before", "reports/before", "--fail-on-difference", "--json");
  expect(same.exitCode).toBe(0);
  expect(JSON.parse(same.stdout)).toMatchObject({ isDifferent: false, checksChanged: [] });
});

async function open(named: string | undefined): Promise<unknown> {
  const { context, output } = createTestContext(directory);
  const situation = { platform: "linux", environment: {} } as const;
  await runReportOpen(context, named, { json: true, situation });
  return JSON.parse(output.stdout);
}

test("report open: without a display it says where the page is, by default that of the newest report", async () => {
  const page = join(directory, "reports", "after", "report.html");
  const found = { page, url: pathToFileURL(page).href, opened: false };
  expect(await open(undefined)).toEqual(found);
  expect(await open("reports/after")).toEqual(found);
  expect(await open("reports")).toMatchObject({ error: { code: "invalid_argument" } });
});

test.each([
  ["darwin", {}, "open"],
  ["win32", {}, "explorer.exe"],
  ["linux", { DISPLAY: ":0" }, "xdg-open"],
  ["linux", { WAYLAND_DISPLAY: "wayland-0" }, "xdg-open"],
  ["linux", { DISPLAY: "" }, undefined],
] as const)("openerFor: on %s with %j it is %s", (platform, environment, program) => {
  expect(openerFor("/x.html", { platform, environment })?.program).toBe(program);
});
