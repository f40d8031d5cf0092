// A run as Markdown, for a CI job summary or a comment: verdict, answer, medians, failed checks, collapsed details, and how to reproduce it.

import { escapeControls } from "@kvorum/base";
import { answerOf, paragraphText } from "./answer.ts";
import { resultText } from "./cells.ts";
import { checkTitle } from "./check-title.ts";
import { exceptionLines, functionsTable, statusLines } from "./functions.ts";
import { mediansTable, percentilesTable, regionKey, roundTripsNote } from "./medians.ts";
import { type Check, isReportOk, outcomeOf, type Report, runVerdictOf, type Verdict } from "./report.ts";
import { routesTable } from "./routes-table.ts";
import { detailsOf, failuresLine, regionSentence, schedulingLine, troublesOf, verdictOf } from "./summary.ts";

/** Ends with a line break. */
export function renderMarkdown(report: Report): string {
  const checksThat = (outcome: Verdict): readonly string[] =>
    report.checks.filter((check) => outcomeOf(check) === outcome).map(checkLine);
  const passedMark = failuresLine(report) === "" && runVerdictOf(report) === "passed" ? "✅" : "⚠️";
  const routes = routesTable(report, { isComplete: true });
  const functions = functionsTable(report);
  const sections = [
    `## ${isReportOk(report) ? passedMark : "❌"} ${escapeText(report.title)}: ${verdictOf(report)}`,
    escapeText(report.description),
    ...answerOf(report, { isComplete: true }).map(({ detail, ...lead }) => {
      const bold = paragraphText({ ...lead, detail: "" });
      return `${bold === "" ? "" : `**${escapeText(bold)}**`} ${escapeText(detail)}`.trim();
    }),
    report.aborted ? "The run was stopped early; its results are partial." : "",
    ...(routes === null ? [] : [table(routes.head, routes.rows, routes.labels), escapeText(routes.note)]),
    functions === null ? "" : table(functions.head, functions.rows, functions.labels),
    ...statusLines(report).map(escapeText),
    list("Exceptions", exceptionLines(report)),
    ...medians(report),
    ...(report.warnings ?? []).map(escapeText),
    list("Failed", checksThat("failed")),
    list("Inconclusive", checksThat("inconclusive")),
    list(
      "Problems",
      report.regions.flatMap((row) => troublesOf(row).map((trouble) => `${row.region}: ${trouble}`)),
    ),
    "<details><summary>Details</summary>",
    ...percentiles(report),
    schedulingLine(report),
    ...report.regions.map((row) => escapeText(regionSentence(row, report))),
    detailsOf(report)
      .flatMap(({ label, lines }) => lines.map((line) => `- ${label}: ${escapeText(line)}`))
      .join("\n"),
    "</details>",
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

function medians(report: Report): readonly string[] {
  const { head, rows, note } = mediansTable(report);
  const cells = rows.map(({ labels, results }) => [...labels, ...results.map(resultText)]);
  return [table(head, cells, rows[0]?.labels.length ?? 1), regionKey(report), note, escapeText(roundTripsNote(report))];
}

function percentiles(report: Report): readonly string[] {
  const { head, rows, legend } = percentilesTable(report);
  return [table(head, rows, 2), escapeText(legend)];
}

/** @param labels the number of columns that are aligned left */
function table(head: readonly string[], rows: readonly (readonly string[])[], labels: number): string {
  const lines = [head, head.map((_, i) => (i < labels ? "---" : "---:")), ...rows];
  return lines.map((cells) => `| ${cells.map(escapeText).join(" | ")} |`).join("\n");
}

/** Escapes Markdown, HTML with its entities, and GitHub's `$` for formulas in a scenario's text. */
function escapeText(text: string): string {
  return escapeControls(text)
    .replace(/[\\`*_[\]<>|#~&$]/g, (character) => `\\${character}`)
    .replaceAll("\n", " ");
}

/** A fence longer than any run of backticks inside. */
function fence(text: string): string {
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
  const mark = "`".repeat(longest + 1);
  return `${mark}sh\n${escapeControls(text)}\n${mark}`;
}
