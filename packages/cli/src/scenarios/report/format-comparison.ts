// Compares two runs on a terminal: what changed, then caveats. The details add every metric, with its statistics.

import { formatMs } from "@kvorum/base";
import { checkTitle } from "@kvorum/report/check-title";
import type { Column } from "@kvorum/report/table";
import { type Check, type Comparison, outcomeOf } from "@kvorum/scenario";
import type { Paint } from "../../output/paint.ts";
import { formatTable } from "../../output/table.ts";
import { describeChanges, shareText } from "./describe-changes.ts";

const COLUMNS: readonly Column[] = [
  { title: "metric", align: "left" },
  { title: "samples", align: "right" },
  { title: "p50", align: "right" },
  { title: "×", align: "right" },
  { title: "p99", align: "right" },
  { title: "×", align: "right" },
  { title: "distance", align: "right" },
  { title: "shift", align: "right" },
];

const BRIEF_NOTES = ["From A to B. Times are medians unless marked p99. --details shows every metric."];
const DETAILED_NOTES = [
  "A → B. ≠: the difference exceeds sampling noise, or a check differs.",
  "distance: Kolmogorov-Smirnov, 0 to 1; shift: the mean change.",
];

type MetricComparison = Comparison["figures"][number];

/** Ends with a line break. */
export function formatComparison(
  comparison: Comparison,
  paint: Paint,
  { details }: { readonly details: boolean },
): string {
  const { verdicts, cautions, events, checksChanged, isDifferent } = comparison;
  const [headline, ...changes] = isDifferent ? describeChanges(comparison) : ["No significant difference."];
  const untested = events.filter(({ a, b }) => details || a !== b).map(({ what, a, b }) => `${what}: ${a} → ${b}`);
  const sections = [
    headline === undefined ? [] : [paint.strong(headline), ...changes],
    checksChanged.map(
      ({ name, a, b }) =>
        `${checkTitle(name)}: ${verdict(a, paint)} → ${verdict(b, paint)}${details && (a?.notJudged ?? b?.notJudged) === undefined ? paint.bad(" ≠") : ""}`,
    ),
    untested.length === 0 ? [] : [paint.faint("Not tested for significance:"), ...untested],
    verdicts.a === "passed" && verdicts.b === "passed" ? [] : [`verdict: ${verdicts.a} → ${verdicts.b}`],
    cautions.map((caution) => paint.warning(`setups differ: ${caution}`)),
    ...(details ? detailSections(comparison, paint) : []),
    (details ? DETAILED_NOTES : BRIEF_NOTES).map((note) => paint.faint(note)),
  ];
  return sections.flatMap((lines) => (lines.length === 0 ? [] : `${lines.join("\n")}\n`)).join("\n");
}

function detailSections(comparison: Comparison, paint: Paint): readonly (readonly string[])[] {
  const regions = [...new Set(comparison.figures.map(({ region }) => region))];
  return [
    ...regions.map((region) => [paint.strong(region), metricsTable(comparison, region, paint).trimEnd()]),
    comparison.shares.map(
      (row) => `${row.region}: ${row.share} ${shareText(row.a)} → ${shareText(row.b)}${mark(row, paint)}`,
    ),
  ];
}

function metricsTable({ figures }: Comparison, region: string, paint: Paint): string {
  const rows = figures.filter((row) => row.region === region).map((row) => metricRow(row, paint));
  return formatTable(COLUMNS, rows, paint);
}

function metricRow(metric: MetricComparison, paint: Paint): readonly string[] {
  const { figure, countA, countB, distance } = metric;
  return [
    // The full name would make the table wider than 100 columns.
    figure.replace("staleReads.", ""),
    `${countA} → ${countB}`,
    ...percentileCells(metric, "p50", paint),
    ...percentileCells(metric, "p99", paint),
    distance === null ? "" : `${distance.ks.toFixed(2)}${mark(distance, paint)}`,
    distance === null ? "" : formatMs(distance.wassersteinMs),
  ];
}

/** The two values and their ratio. A percentile among failed operations has neither. */
function percentileCells(metric: MetricComparison, percentile: "p50" | "p99", paint: Paint): readonly string[] {
  const row = metric[percentile];
  const isFailedA = metric.failedA.includes(percentile);
  const isFailedB = metric.failedB.includes(percentile);
  if (row === null) {
    const runs = [...(isFailedA ? ["A"] : []), ...(isFailedB ? ["B"] : [])];
    return [runs.length === 0 ? "one only" : `failed in ${runs.join(", ")}`, ""];
  }
  return [
    `${isFailedA ? "failed" : formatMs(row.a)} → ${isFailedB ? "failed" : formatMs(row.b)}`,
    `${row.ratio === null || isFailedA || isFailedB ? "–" : row.ratio.toFixed(2)}${mark(row, paint)}`,
  ];
}

function mark({ beyondNoise }: { readonly beyondNoise: boolean }, paint: Paint): string {
  return beyondNoise ? paint.bad(" ≠") : "";
}

function verdict(check: Check | null, paint: Paint): string {
  const texts = { passed: paint.good("✓"), failed: paint.bad("✗"), inconclusive: paint.warning("inconclusive") };
  return check === null ? "absent" : texts[outcomeOf(check)];
}
