// The report on a terminal: the answer, the medians and the checks, on one screen. The details add every other result.

import { styleText } from "node:util";
import { formatCount } from "@kvorum/base";
import { answerOf } from "./answer.ts";
import { resultText } from "./cells.ts";
import { builtInTopicOf, checkTitle } from "./check-title.ts";
import { exceptionLines, functionsTable, statusLines } from "./functions.ts";
import { mediansTable, percentilesTable, regionKey, roundTripsNote } from "./medians.ts";
import { outcomeOf, type Report } from "./report.ts";
import { routesTable } from "./routes-table.ts";
import { detailsOf, regionSentence, schedulingLine, troublesOf, verdictOf } from "./summary.ts";
import { type Column, layOutTable } from "./table.ts";

export interface ReportTableOptions {
  /** Whether ANSI colours may be used; false for a file, a pipe or NO_COLOR. */
  readonly color: boolean;
  /** Columns of the terminal: sentences are wrapped there. The tables themselves take up to 100. */
  readonly width: number;
  /** Whether to add every episode and check, p99, and what each fault and workload did. That takes more than a screen. */
  readonly details: boolean;
}

const WRAP_COLUMNS_MIN = 40;
/** The columns of a table that exceed this width go in another table. */
const TABLE_WIDTH_MAX = 100;
/** With the paths and the verdict that follow, this fills a screen of 40 lines. */
const BRIEF_LINES_MAX = 35;
/** An error of the SDK lists every datacenter. The details have all exceptions, with their whole text. */
const EXCEPTIONS_SHOWN = { countMax: 4, linesMax: 2 };
/** The width of the labels of the details. */
const LABEL_COLUMNS = 10;

type Style = "bold" | "dim" | "green" | "red" | "yellow";
type Paint = (style: Style, text: string) => string;

interface Look {
  readonly paint: Paint;
  readonly columns: number;
}

/** The results, then the checks, without a trailing line break. The verdict is printed separately, last. */
export function formatReportTable(report: Report, { color, width, details }: ReportTableOptions): string {
  const look = { paint: paintFor({ color }), columns: Math.max(WRAP_COLUMNS_MIN, width) };
  const painted = (style: Style, texts: readonly string[]): readonly string[] =>
    texts.flatMap((text) => wrap(text, look.columns)).map((line) => look.paint(style, line));
  const { head, rows, note } = mediansTable(report);
  const cells = rows.map(({ labels: [region = "", ...labels], results }, i) => [
    region === rows[i - 1]?.labels[0] ? "" : region,
    ...labels,
    ...results.map(resultText),
  ]);
  const troubles = report.regions.flatMap((row) => troublesOf(row).map((trouble) => `${row.region}: ${trouble}`));
  const results = [
    answerOf(report, { isComplete: details }).flatMap(({ caveat = "", headline, detail }) => [
      ...painted("yellow", [caveat]),
      ...painted("bold", [headline]),
      ...wrap(detail, look.columns),
    ]),
    routeLines(report, details, look),
    functionLines(report, details, look),
    [
      ...tableLines(head, cells, rows[0]?.labels.length ?? 1, look),
      ...painted("dim", [regionKey(report), note, roundTripsNote(report)]),
      ...painted("yellow", report.warnings ?? []),
      ...painted("red", troubles),
    ],
    ...(details ? detailSections(report, look) : []),
  ];
  const textWith = (checks: readonly string[]): string =>
    [...results, checks]
      .filter((lines) => lines.length > 0)
      .map((lines) => lines.join("\n"))
      .join("\n\n");
  const text = textWith(checkLines(report, details ? "none" : "built-in", look));
  return details || text.split("\n").length <= BRIEF_LINES_MAX ? text : textWith(checkLines(report, "all", look));
}

/** One line, without its break: whether the run did what its scenario expects. */
export function formatVerdict(report: Report, options: Pick<ReportTableOptions, "color">): string {
  return paintFor(options)("bold", verdictOf(report));
}

function paintFor({ color }: Pick<ReportTableOptions, "color">): Paint {
  return (style, text) => (color ? styleText(style, text, { validateStream: false }) : text);
}

function routeLines(report: Report, details: boolean, look: Look): readonly string[] {
  const table = routesTable(report, { isComplete: details });
  return table === null
    ? []
    : [
        ...tableLines(table.head, table.rows, table.labels, look),
        ...wrap(table.note, look.columns).map((line) => look.paint("dim", line)),
      ];
}

function functionLines(report: Report, details: boolean, look: Look): readonly string[] {
  const table = functionsTable(report);
  const all = exceptionLines(report);
  const shown = details ? all : all.slice(0, EXCEPTIONS_SHOWN.countMax);
  const more = all.length - shown.length;
  const exceptions = [
    ...shown,
    ...(more > 0 ? [`The details have ${formatCount(more, "more exception")}.`] : []),
  ].flatMap((text) => {
    const lines = wrap(text, look.columns - 2);
    const isCut = !details && lines.length > EXCEPTIONS_SHOWN.linesMax;
    return isCut ? `${lines.slice(0, EXCEPTIONS_SHOWN.linesMax).join("\n")} …`.split("\n") : lines;
  });
  return table === null
    ? []
    : [
        ...tableLines(table.head, table.rows, table.labels, look),
        ...statusLines(report).flatMap((line) => wrap(line, look.columns)),
        ...exceptions.map((line) => look.paint("red", line)),
      ];
}

function detailSections(report: Report, look: Look): readonly (readonly string[])[] {
  const { paint, columns } = look;
  const { head, rows, legend } = percentilesTable(report);
  const notes = [legend, schedulingLine(report)].flatMap((note) => wrap(note, columns));
  return [
    [...tableLines(head, rows, 2, look), ...notes.map((line) => paint("dim", line))],
    report.regions.flatMap((row) => wrap(regionSentence(row, report), columns)),
    detailsOf(report).flatMap(({ label, lines }) =>
      lines.flatMap((text) =>
        wrap(text, columns - LABEL_COLUMNS).map(
          (line, i) => `${paint("dim", (i === 0 ? label : "").padEnd(LABEL_COLUMNS))}${line}`,
        ),
      ),
    ),
  ];
}

/** A table that is too wide gets headings of two lines. If that is not enough it is split, and each part repeats the first `labels` columns. */
function tableLines(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  labels: number,
  { paint }: Look,
): readonly string[] {
  const widthsWith = (headings: readonly string[]): readonly number[] =>
    headings.map(
      (heading, i) =>
        2 + Math.max(...[...heading.split("\n"), ...rows.map((row) => row[i] ?? "")].map((it) => it.length)),
    );
  const isWide = widthsWith(headings).reduce((sum, width) => sum + width, -2) > TABLE_WIDTH_MAX;
  const head = isWide ? headings.map((heading) => heading.replace(/ (?=\w+$)|(?<=-)(?=\w+$)/, "\n")) : headings;
  const widths = widthsWith(head);
  const first = head.slice(0, labels).map((_, i) => i);
  const parts: number[][] = [];
  for (let i = labels; i < head.length; i++) {
    const wider = [...(parts.at(-1) ?? first), i];
    const fits = wider.reduce((sum, column) => sum + (widths[column] ?? 0), -2) <= TABLE_WIDTH_MAX;
    parts.splice(fits ? -1 : parts.length, 1, fits ? wider : [...first, i]);
  }
  return parts.flatMap((part, n) => {
    const columns = part.map(
      (i): Column => ({ title: paint("dim", head[i] ?? ""), align: i < labels ? "left" : "right" }),
    );
    const table = layOutTable(
      columns,
      rows.map((row) => part.map((i) => row[i] ?? "")),
    );
    return [...(n === 0 ? [] : [""]), ...table.split("\n")];
  });
}

/** @param folded the passed checks that share one line. A failed or inconclusive check is always shown in full. */
function checkLines(
  { checks }: Report,
  folded: "none" | "built-in" | "all",
  { paint, columns }: Look,
): readonly string[] {
  const marks = { passed: paint("green", "✓"), failed: paint("red", "✗"), inconclusive: paint("yellow", "?") };
  const passed = checks.filter((check) => outcomeOf(check) === "passed");
  const topics = folded === "none" ? [] : passed.flatMap(({ name }) => builtInTopicOf(name) ?? []);
  const shown = checks.filter(
    (check) =>
      !passed.includes(check) ||
      folded === "none" ||
      (folded === "built-in" && builtInTopicOf(check.name) === undefined),
  );
  const others = checks.length - shown.length - topics.length;
  const together = [
    ...(others === 0 ? [] : [`${others} of the scenario's checks`]),
    ...(topics.length === 0 ? [] : [`built-in checks: ${topics.join(", ")}`]),
  ];
  const lines = [
    ...shown.map((check) => [marks[outcomeOf(check)], `${checkTitle(check.name)}: ${check.detail}`] as const),
    ...(together.length === 0 ? [] : [[marks.passed, together.join(", and the ")] as const]),
  ];
  return lines.flatMap(([mark, text]) => wrap(text, columns - 2).map((line, i) => `${i === 0 ? mark : " "} ${line}`));
}

/** Breaks a sentence at spaces so that no line is longer than `columns`, unless a word is. A number keeps its unit and margin. */
function wrap(text: string, columns: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text === "" ? [] : text.split(/ (?!±|(?:ms|s|min|h|[kMG]?B)\b)/)) {
    const longer = `${lines.at(-1)} ${word}`;
    const fits = lines.length > 0 && longer.length <= columns;
    lines.splice(fits ? -1 : lines.length, 1, fits ? longer : word);
  }
  return lines;
}
