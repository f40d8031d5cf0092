// A race report as the console and `--out` show it.
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { type RaceView, renderRacePage } from "@kvorum/drawing/race-page";
import {
  detailsOfRead,
  gapsOf,
  headingOf,
  type RaceReport,
  READ_LABELS,
  rowsOfFailedCalls,
  summaryOfRaceReport,
} from "@kvorum/races/reports";
import { writeFailure, writeOutputFile } from "@kvorum/runtime/files";

export function raceViewOf(report: RaceReport): RaceView {
  const open = report.findings.filter(({ isAccepted }) => !isAccepted);
  return {
    summary: summaryOfRaceReport(report),
    findings: open.map((finding) => ({
      ...finding,
      heading: headingOf(finding, report),
      isRace: finding.kind === "race",
    })),
    reads: (report.reads ?? []).map((read) => ({
      site: read.site,
      label: READ_LABELS[read.result],
      reason: read.reason,
      isUnsafe: read.result === "keep-strong",
      details: detailsOfRead(read),
    })),
    failedCalls: rowsOfFailedCalls(report.failedCalls ?? []),
    notChecked: gapsOf(report),
    warnings: [...(report.regressions ?? []), ...report.warnings],
  };
}

/** Writes races.html and races.json. */
export async function writeRacePage(directory: string, report: RaceReport): Promise<void> {
  await mkdir(directory, { recursive: true }).catch((cause) => {
    throw writeFailure(directory, cause);
  });
  await writeOutputFile(join(directory, "races.json"), `${JSON.stringify(report)}\n`);
  await writeOutputFile(join(directory, "races.html"), renderRacePage(raceViewOf(report)));
}
