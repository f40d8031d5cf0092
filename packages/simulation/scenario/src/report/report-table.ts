// The report on a terminal: what clients saw per region, what happened in a few lines, the checks. Fits 100 columns.

import { styleText } from "node:util";
import { legendOf } from "./caveats.ts";
import { percentilesCell, staleCell } from "./cells.ts";
import { checkTitle } from "./check-title.ts";
import { columnsFor, REGION_METRICS, type RegionMetric } from "./metrics.ts";
import type { RegionMetrics } from "./region-schema.ts";
import { outcomeOf, type Report } from "./report.ts";
import {
  busiestLinkLine,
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
  workloadLine,
} from "./summary.ts";
import { type Column, layOutTable } from "./table.ts";

export interface ReportTableOptions {
  /** Whether ANSI colours may be used; false for a file, a pipe or NO_COLOR. */
  readonly color: boolean;
  /** Columns of the terminal: sentences are wrapped there. The tables themselves take up to 100. */
  readonly width: number;
  /** Also phases, stale keys and what the workloads counted: more than a screen. */
  readonly details: boolean;
}

const WRAP_COLUMNS_MIN = 40;
/** Metric columns that fit in 100 characters after the region's name. The rest go in a second table. */
const TABLE_METRICS_MAX = { exact: 5, withUncertainty: 2 };
/** The metrics that fit in a phase's row. */
const PHASE_METRICS: readonly string[] = ["writeMs", "strongReadMs", "eventualReadMs", "replicationLagMs"];
/** A phase's name keeps to this many columns. */
const PHASE_NAME_COLUMNS = 16;
/** Groups of keys named here; the page has them all. */
const STALE_GROUPS_MAX = 5;

type Paint = (style: "bold" | "dim" | "green" | "red" | "yellow", text: string) => string;

/** The results, then the checks, without a trailing line break. The verdict is printed separately, last. */
export function formatReportTable(report: Report, options: ReportTableOptions): string {
  const paint = paintFor(options);
  const columns = Math.max(WRAP_COLUMNS_MIN, options.width);
  const warning = `${saturationWarning(report)} ${failuresLine(report)}`.trim();
  const rows = [...report.regions, ...(options.details ? report.phases.flatMap(({ regions }) => regions) : [])];
  const sections = [
    warning === "" ? [] : wrap(warning, columns).map((line) => paint("red", line)),
    notesOf(report).flatMap((note) => wrap(note, columns).map((line) => paint("yellow", line))),
    [
      ...metricsTables(report.regions, paint),
      paint("dim", "p50 / p99 in ms; stale reads as a share of the eventual reads"),
      ...[legendOf(rows), schedulingLine(report)].flatMap((note) =>
        note === "" ? [] : wrap(note, columns).map((line) => paint("dim", line)),
      ),
    ],
    options.details ? phaseLines(report, paint) : [],
    [
      ...report.regions
        .map((row) => regionSentence(row, report))
        .flatMap((sentence) => (sentence === "" ? [] : wrap(sentence, columns))),
      ...report.regions.flatMap((row) => failureLines(row, { paint, columns })),
    ],
    outageAndDetailLines(report, { paint, columns, details: options.details }),
    checkLines(report, { paint, columns }),
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

/** One line, without its break: whether the run did what its scenario expects. */
export function formatVerdict(report: Report, options: Pick<ReportTableOptions, "color">): string {
  return paintFor(options)("bold", verdictOf(report));
}

function paintFor({ color }: Pick<ReportTableOptions, "color">): Paint {
  return (style, text) => (color ? styleText(style, text, { validateStream: false }) : text);
}

function metricsTables(rows: readonly RegionMetrics[], paint: Paint): readonly string[] {
  const metrics = columnsFor(rows);
  const perTable = TABLE_METRICS_MAX[rows[0]?.uncertainty === undefined ? "exact" : "withUncertainty"];
  const tables = Array.from({ length: Math.max(1, Math.ceil(metrics.length / perTable)) }, (_, i) => {
    const shown = metrics.slice(i * perTable, (i + 1) * perTable);
    const isLast = (i + 1) * perTable >= metrics.length;
    return [
      ["client region", ...shown.map(({ heading }) => heading), ...(isLast ? ["stale reads"] : [])],
      ...rows.map((row) => [row.region, ...metricCells(row, shown), ...(isLast ? [paintedStaleCell(row, paint)] : [])]),
    ];
  });
  return tables.flatMap((table, i) => [...(i === 0 ? [] : [""]), formatTable(table, { paint, names: 1 })]);
}

/** One line per region and recorded phase, if there was more than one. */
function phaseLines({ phases }: Report, paint: Paint): readonly string[] {
  const recorded = phases.filter((phase) => phase.recorded);
  if (recorded.length < 2) {
    return [];
  }
  const shown = REGION_METRICS.filter(({ name }) => PHASE_METRICS.includes(name));
  const rows = recorded.flatMap(({ name, regions }) =>
    regions.map((row) => [shortened(name), row.region, ...metricCells(row, shown), paintedStaleCell(row, paint)]),
  );
  const head = ["phase", "region", ...shown.map(({ heading }) => heading), "stale reads"];
  return [formatTable([head, ...rows], { paint, names: 2 })];
}

function metricCells(row: RegionMetrics, shown: readonly RegionMetric[]): readonly string[] {
  return shown.map(({ name }) => percentilesCell(row, name));
}

function paintedStaleCell(row: RegionMetrics, paint: Paint): string {
  return row.staleReads.stale > 0 ? paint("yellow", staleCell(row)) : staleCell(row);
}

function shortened(name: string): string {
  return name.length <= PHASE_NAME_COLUMNS ? name : `${name.slice(0, PHASE_NAME_COLUMNS - 1)}…`;
}

/** The first row is that of the headings, which break at their spaces; the first columns hold names. */
function formatTable(
  [head = [], ...rows]: readonly (readonly string[])[],
  { paint, names }: { readonly paint: Paint; readonly names: number },
): string {
  const columns = head.map(
    (heading, i): Column => ({ title: paint("bold", heading.replace(" ", "\n")), align: i < names ? "left" : "right" }),
  );
  return layOutTable(columns, rows);
}

interface Lines {
  readonly paint: Paint;
  readonly columns: number;
}

/** What happened: outages, failovers, and in detail stale keys and what the workloads counted. */
function outageAndDetailLines(
  report: Report,
  { paint, columns, details }: Lines & { readonly details: boolean },
): readonly string[] {
  const stale = details ? report.staleGroups.filter((group) => group.stale > 0) : [];
  const more = stale.length - STALE_GROUPS_MAX;
  const link = busiestLinkLine(report);
  const lines = [
    ...report.outages.map((outage) => ["outage", outageLine(outage)]),
    ...recoveryLines(report).map((line) => ["recovery", line]),
    ...report.failovers.map((failover) => ["failover", failoverLine(failover)]),
    ...stale.slice(0, STALE_GROUPS_MAX).map((group) => ["stale", staleGroupLine(group)]),
    ...(more > 0 ? [["stale", `and ${more} more groups of keys: see report.html`]] : []),
    ...(details ? report.workloads.map((workload) => ["workload", workloadLine(workload)]) : []),
    ...(link === "" ? [] : [["links", link]]),
    ["writes", durabilityLine(report)],
  ];
  return lines.flatMap(([label = "", text = ""]) => {
    const [first = "", ...rest] = wrap(text, columns - 10);
    return [`${paint("dim", label.padEnd(10))}${first}`, ...rest.map((line) => `${" ".repeat(10)}${line}`)];
  });
}

function checkLines({ checks }: Report, { paint, columns }: Lines): readonly string[] {
  const marks = { holds: paint("green", "✓"), failed: paint("red", "✗"), not_judged: paint("yellow", "?") };
  return checks.flatMap((check) => {
    const [first = "", ...rest] = wrap(`${checkTitle(check.name)}: ${check.detail}`, columns - 2);
    return [`${marks[outcomeOf(check)]} ${first}`, ...rest.map((line) => `  ${line}`)];
  });
}

function failureLines(row: RegionMetrics, { paint, columns }: Lines): readonly string[] {
  return troublesOf(row).flatMap((trouble) =>
    wrap(`${row.region}: ${trouble}`, columns).map((line) => paint("red", line)),
  );
}

/** Breaks a sentence at spaces so that no line is longer than `columns`, unless a word is. */
function wrap(text: string, columns: number): readonly string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(" ")) {
    if (line !== "" && line.length + 1 + word.length > columns) {
      lines.push(line);
      line = word;
    } else {
      line = line === "" ? word : `${line} ${word}`;
    }
  }
  return [...lines, line];
}
