// A sweep with one row per point: a few columns for people, and all metrics as CSV.
import { escapeControls, formatMs, formatNumber } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import { isPlacement, outcomeText, type Sweep } from "./sweep.ts";
import { SWEEP_METRICS, type SweepMetric } from "./sweep-metrics.ts";
import { findMetric, isUnboundedAt, type PointMetric, type SweepPoint } from "./sweep-point.ts";

export interface SweepColumn {
  readonly heading: string;
  readonly unit: string;
  readonly meaning?: string;
  readonly align: "left" | "right";
  readonly cell: (point: SweepPoint, row: number) => string;
}

/** The metrics of the whole cluster that are above zero at some point. */
export function shownMetrics({ points, placement }: Sweep): readonly SweepMetric[] {
  return SWEEP_METRICS.filter(({ name }) => placement !== undefined || !name.startsWith("shipped.")).filter(
    ({ name }) => points.some((point) => (findMetric(point, name)?.mean ?? 0) > 0 || isUnboundedAt(point, name)),
  );
}

export function sweepColumns(sweep: Sweep): readonly SweepColumn[] {
  const placement = isPlacement(sweep);
  const omitted = placement
    ? ["functionMs.p99", "replicationLagMs.p99", "link.utilizationPercent", "atRisk.entries"]
    : ["slowestLatencyMs.p99", "atRisk.entries", "recovery.peakExposure.entries"];
  const lastSteps = new Set(sweep.settings.map(({ path }) => path.split(".").at(-1)));
  const settings = sweep.settings.map(
    ({ path }, i): SweepColumn => ({
      heading: lastSteps.size === sweep.settings.length ? ([...lastSteps][i] ?? path) : path,
      unit: "",
      align: "left",
      cell: ({ values }, row) => `${placement ? `${row + 1}. ` : ""}${values[path]}`,
    }),
  );
  const metrics = shownMetrics(sweep)
    .filter(({ name }) => !omitted.includes(name))
    .map(
      ({ name, heading, unit, meaning }): SweepColumn => ({
        heading,
        unit: unit === "ms" ? "" : unit,
        meaning,
        align: "right",
        cell: (point) => metricText(point, { name, unit }),
      }),
    );
  // Expectations are written for one primary region, and say little about another.
  const placementText = ({ saturated }: SweepPoint, row: number): string =>
    saturated ? "saturated" : row < sweep.tooCloseToCall ? "too close to call" : "steady";
  return [
    ...settings,
    ...metrics,
    { heading: "result", unit: "", align: "left", cell: placement ? placementText : outcomeText },
  ];
}

/** The slowest p99 also names its region. */
function metricText(point: SweepPoint, { name, unit }: Pick<SweepMetric, "name" | "unit">): string {
  const text = isUnboundedAt(point, name) ? "∞" : estimateText(findMetric(point, name), unit);
  const region = name === "slowestLatencyMs.p99" ? point.slowestRegion : null;
  return region === null ? text : `${text} in ${placeOf(region)}`;
}

/** The mean, and the margin of its confidence interval where that exceeds 1%. A duration has its unit, which varies from cell to cell. */
export function estimateText(metric: PointMetric | undefined, unit: SweepMetric["unit"]): string {
  if (metric === undefined) {
    return "–";
  }
  const { mean, low, high } = metric;
  const margin = Math.max((high ?? mean) - mean, mean - (low ?? mean));
  if (unit === "ms") {
    return margin > mean / 100 ? `${formatMs(mean)} ±${Math.ceil((100 * margin) / mean)}%` : formatMs(mean);
  }
  const marginText = mean >= 100 ? margin.toFixed(0) : formatNumber(margin);
  return margin > mean / 100 ? `${formatNumber(mean)} ±${marginText}` : formatNumber(mean);
}

/** RFC 4180. Each metric has three columns: the mean, and the ends of its confidence interval. */
export function renderSweepCsv({ settings, points }: Sweep): string {
  const labelOf = ({ region, name }: Pick<PointMetric, "region" | "name">): string =>
    region === "" ? name : `${region}.${name}`;
  const labels = [...new Set(points.flatMap(({ metrics, unbounded }) => [...metrics, ...unbounded].map(labelOf)))];
  const head = [
    ...settings.map(({ path }) => path),
    ...["saturated", "ok", "seeds", "lagGrowthMsPerSecond"],
    ...labels.flatMap((label) => [label, `${label}.low`, `${label}.high`]),
    "verdict",
  ];
  const rows = points.map(({ values, saturated, ok, seeds, saturation, metrics, unbounded, verdict }) => [
    ...settings.map(({ path }) => values[path]),
    ...[saturated, ok, seeds.length, saturation[0]?.lagGrowthMsPerSecond ?? 0],
    ...labels.flatMap((label) => {
      const metric = metrics.find((one) => labelOf(one) === label);
      return unbounded.some((one) => labelOf(one) === label)
        ? [Infinity, null, null]
        : [metric?.mean, metric?.low, metric?.high];
    }),
    verdict,
  ]);
  return [head, ...rows].map((cells) => `${cells.map(csvCell).join(",")}\r\n`).join("");
}

/** An apostrophe keeps a spreadsheet from evaluating a text as a formula. */
function csvCell(value: string | number | boolean | null | undefined): string {
  if (typeof value !== "string") {
    return String(value ?? "");
  }
  const text = /^[=+\-@\t\r]/.test(value) ? `'${escapeControls(value)}` : escapeControls(value);
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
