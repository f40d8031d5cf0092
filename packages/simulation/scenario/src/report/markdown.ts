// A run as Markdown, short enough for a CI job summary or a comment: verdict, metrics, failures, and how to reproduce
// it.

import { escapeControls } from "@kvorum/base";
import { legendOf } from "./caveats.ts";
import { percentilesCell, staleCell } from "./cells.ts";
import { checkTitle } from "./check-title.ts";
import { columnsFor } from "./metrics.ts";
import { type Check, type CheckOutcome, isReportOk, outcomeOf, type Report } from "./report.ts";
import {
  durabilityLine,
  failoverLine,
  failuresLine,
  notesOf,
  outageLine,
  recoveryLines,
  regionSentence,
  saturationWarning,
  schedulingLine,
  staleGroupLine,
  troublesOf,
  verdictOf,
} from "./summary.ts";
import { withMargin } from "./uncertainty.ts";

/** Ends with a line break. */
export function renderMarkdown(report: Report): string {
  const checksThat = (outcome: CheckOutcome): readonly string[] =>
    report.checks.filter((check) => outcomeOf(check) === outcome).map(checkLine);
  const sections = [
    `## ${isReportOk(report) ? (failuresLine(report) === "" ? "✅" : "⚠️") : "❌"} ${escapeText(report.title)}: ${verdictOf(report)}`,
    escapeText(saturationWarning(report)),
    ...notesOf(report).map(escapeText),
    escapeText(report.description),
    report.aborted ? "The run was stopped early; its results are partial." : "",
    metricsTable(report),
    escapeText(legendOf(report.regions)),
    schedulingLine(report),
    ...report.regions.map((row) => escapeText(regionSentence(row, report))),
    list("Failed", checksThat("failed")),
    list("Inconclusive", checksThat("not_judged")),
    list("Outages", report.outages.map(outageLine)),
    list("Recovery", recoveryLines(report)),
    list(
      "Problems",
      report.regions.flatMap((row) => troublesOf(row).map((trouble) => `${row.region}: ${trouble}`)),
    ),
    list("Failovers", report.failovers.map(failoverLine)),
    list("Stale reads", report.staleGroups.filter(({ stale }) => stale > 0).map(staleGroupLine)),
    `${durabilityLine(report)}.`,
    `Repeat (seed ${report.seed}, ${report.mode}, kvorum ${report.versions.kvorum}):`,
    fence(report.command),
  ];
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

function list(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? "" : `**${title}**\n\n${lines.map((line) => `- ${escapeText(line)}`).join("\n")}`;
}

function checkLine({ name, detail }: Check): string {
  return `${checkTitle(name)}: ${detail}`;
}

function metricsTable({ regions }: Report): string {
  const columns = columnsFor(regions);
  const head = ["region", ...columns.map(({ heading }) => heading), "stale", "failed"];
  const rows = regions.map((row) => [
    row.region,
    ...columns.map(({ name }) => percentilesCell(row, name)),
    staleCell(row),
    withMargin(row, "operations.failed", row.operations.failed, String),
  ]);
  const lines = [head, ["---", ...head.slice(1).map(() => "---:")], ...rows];
  return `${lines.map((cells) => `| ${cells.map(escapeText).join(" | ")} |`).join("\n")}\n\np50 / p99 in ms`;
}

/** Escapes Markdown and HTML in a scenario's text. */
function escapeText(text: string): string {
  return escapeControls(text)
    .replace(/[\\`*_[\]<>|#~]/g, (character) => `\\${character}`)
    .replaceAll("\n", " ");
}

/** A fence longer than any run of backticks inside. */
function fence(text: string): string {
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
  const mark = "`".repeat(longest + 1);
  return `${mark}sh\n${escapeControls(text)}\n${mark}`;
}
