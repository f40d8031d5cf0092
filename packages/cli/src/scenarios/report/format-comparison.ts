// Compares two runs on a terminal: the verdict first, then caveats, every metric and other changes.

import { formatMs } from "@kvorum/base";
import { checkTitle } from "@kvorum/report/check-title";
import type { Column } from "@kvorum/report/table";
import { type Check, type Comparison, outcomeOf } from "@kvorum/scenario";
import type { Paint } from "../../output/paint.ts";
import { formatTable } from "../../output/table.ts";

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

const NOTES = [
  "A → B. ≠: the difference exceeds sampling noise, or a check differs.",
  "distance: Kolmogorov-Smirnov, 0 to 1; shift: the mean change.",
];

type MetricComparison = Comparison["figures"][number];

/** Ends with a line break. */
export function formatComparison(comparison: Comparison, paint: Paint): string {
  const { verdicts, cautions, figures, shares, events, checksChanged, isDifferent } = comparison;
  const regions = [...new Set(figures.map(({ region }) => region))];
  const sections = [
    `${paint.strong(isDifferent ? "The difference is significant." : "No significant difference.")}\n`,
    cautions.map((caution) => `${paint.warning(`setups differ: ${caution}`)}\n`).join(""),
    ...regions.map((region) => `${paint.strong(region)}\n${metricsTable(comparison, region, paint)}`),
    shares
      .map((row) => `${row.region}: ${row.share} ${percent(row.a)} → ${percent(row.b)}${mark(row, paint)}\n`)
      .join(""),
    events.map(({ what, a, b }) => `${what}: ${a} → ${b}\n`).join(""),
    checksChanged
      .map(
        ({ name, a, b }) =>
          `${checkTitle(name)}: ${verdict(a, paint)} → ${verdict(b, paint)}${(a?.notJudged ?? b?.notJudged) === undefined ? paint.bad(" ≠") : ""}\n`,
      )
      .join(""),
    verdicts.a === "passed" && verdicts.b === "passed" ? "" : `verdict: ${verdicts.a} → ${verdicts.b}\n`,
    NOTES.map((note) => `${paint.faint(note)}\n`).join(""),
  ];
  return sections.filter((section) => section !== "").join("\n");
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

function percent(share: number): string {
  return `${(share * 100).toFixed(1)}%`;
}
