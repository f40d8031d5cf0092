// `kvorum dev --baseline FILE --no-races`: checks consistency levels and round trips. Each request is replayed once, and no pair is.
import { counted } from "@kvorum/base";
import type { Recording } from "@kvorum/preload/recording";
import { gapsOf, type RaceReport } from "@kvorum/races/reports";
import {
  type Baseline,
  baselineWithRequests,
  compareRequests,
  requireReadLevels,
  searchRecording,
  writeBaseline,
} from "@kvorum/supervisor/races";
import type { CliContext } from "../../frame/cli-context.ts";
import type { CommandReport } from "../../frame/run-command.ts";
import { createProgressListener } from "../races/report-races.ts";

export interface Gate {
  readonly recording: Recording;
  readonly file: string;
  /** Undefined if the file is about to be written for the first time. */
  readonly baseline: Baseline | undefined;
  readonly isUpdate: boolean;
  readonly signal: AbortSignal;
}

export async function gateWithoutRaces(
  { directory, progress }: CliContext,
  { recording, file, baseline, isUpdate, signal }: Gate,
): Promise<Pick<CommandReport, "text" | "exitCode">> {
  requireReadLevels(recording);
  const request = { accept: [], skipsRaces: true };
  const onProgress = createProgressListener(progress);
  const { report } = await searchRecording({ directory, recording, request, signal, onProgress });
  const { routes = [], readLevels = [] } = report;
  const checked = `the consistency levels of ${counted(new Set(readLevels.map(({ site }) => site)).size, "line")} and the round trips of ${counted(routes.length, "route")}`;
  if (routes.length === 0 && readLevels.length === 0) {
    const summary = "Nothing was checked: the command made no read, and no request was replayed.";
    return { text: textOf(report, summary, isUpdate ? `${file} was not written.` : ""), exitCode: 1 };
  }
  if (isUpdate || baseline === undefined) {
    await writeBaseline(directory, file, baselineWithRequests(baseline, report, directory));
    return { text: textOf(report, `Wrote ${file}, with ${checked}. Commit it.`), exitCode: 0 };
  }
  const { regressions, warnings } = compareRequests(report, baseline, directory);
  const verdict =
    regressions.length === 0
      ? "Passed against the baseline."
      : `Failed against the baseline. ${counted(regressions.length, "regression")}.`;
  const text = textOf(
    { ...report, warnings: [...report.warnings, ...warnings] },
    regressions.map((regression) => `Regression: ${regression}`).join("\n"),
    `${verdict} Checked ${checked}, and did not search for races.`,
  );
  return { text, exitCode: regressions.length === 0 ? 0 : 1 };
}

function textOf(report: RaceReport, ...last: readonly string[]): string {
  const gaps = gapsOf(report).map((gap) => `Round trips not checked: ${gap}`);
  const paragraphs = [gaps.join("\n"), ...report.warnings.map((warning) => `Warning: ${warning}`), ...last];
  return `${paragraphs.filter(Boolean).join("\n\n")}\n`;
}
