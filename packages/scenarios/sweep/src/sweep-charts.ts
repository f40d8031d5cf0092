// The pictures of a sweep: curves over one setting, heat maps over two, and bars for a ranking.

import { formatNumber } from "@kvorum/base";
import { CurveChart, type CurveSeries, HeatMap, type Markup, markup, regionClass } from "@kvorum/drawing";
import { checkTitle, REGION_METRICS, regionMap } from "@kvorum/report";
import { isLagPath, isLogarithmic, magnitudeOf, PLACEMENT_PATH } from "@kvorum/scenario/settings";
import { placeOf } from "@kvorum/wan";
import type { PointError } from "./point-errors.ts";
import { otherChecksOf } from "./point-failures.ts";
import { isPlacement, regionsText, type Sweep } from "./sweep.ts";
import type { SweepMetric } from "./sweep-metrics.ts";
import { findMetric, type PointMetric, type SweepPoint } from "./sweep-point.ts";
import { estimateText, shownMetrics } from "./sweep-table.ts";

type Axis = Sweep["settings"][number];

interface Chart {
  readonly heading: string;
  readonly meaning: string;
  readonly unit: string;
  readonly lines: readonly {
    readonly label: string;
    readonly className: string;
    readonly name: string;
    readonly region: string;
  }[];
}

interface Curves extends Omit<Chart, "lines"> {
  readonly series: readonly CurveSeries[];
  readonly hasLegend: boolean;
}

/** The style has eight colours for series. */
const FAILURE_CURVES_MAX = 8;
const RANKING_METRICS = ["weightedLatencyMs.p50", "replicationLagMs.p50", "atRisk.ageMs", "shipped.kilobytesPerSecond"];

export function sweepCharts(sweep: Sweep): readonly Markup[] {
  const [first, second] = sweep.settings;
  if (first === undefined) {
    return [];
  }
  if (second !== undefined) {
    return heatMaps(sweep, first, second);
  }
  return isPlacement(sweep)
    ? [...winnerMap(sweep), ranking(sweep, first), ...gains(sweep)]
    : [
        ...(isLagPath(first.path) ? [failures(sweep, first)] : []),
        ...chartsOf(sweep).flatMap((chart) => curves(sweep, first, chart) ?? []),
      ];
}

/** A curve for each of the most frequent errors and failed checks. */
function failures(sweep: Sweep, axis: Axis): Markup {
  const countsOf = (point: SweepPoint): readonly Pick<PointError, "id" | "text" | "count">[] => [
    ...point.errors,
    ...otherChecksOf(point).map(({ name, seeds }) => ({ id: name, text: checkTitle(name), count: seeds.length })),
  ];
  const all = sweep.points.flatMap(countsOf).sort((a, b) => b.count - a.count);
  const kinds = [...Map.groupBy(all, ({ id }) => id).values()].flatMap((same) => same.slice(0, 1));
  const shown = kinds.length === 0 ? [{ id: "", text: "no failures" }] : kinds.slice(0, FAILURE_CURVES_MAX);
  const series = shown.map(({ id, text }, i) => ({
    label: text,
    className: `series-${i + 1}`,
    values: sweep.points.map((point) => ({
      mean: countsOf(point).find((it) => it.id === id)?.count ?? 0,
      low: null,
      high: null,
    })),
  }));
  const omitted = kinds.length > shown.length ? `; the ${shown.length} most frequent of ${kinds.length} kinds` : "";
  const meaning = `exceptions, error statuses and failed checks, summed over the seeds${omitted}`;
  return curveFigure(sweep, axis, { heading: "failures", meaning, unit: "times", series, hasLegend: true });
}

/** Lag and utilization first, since they show saturation. */
function chartsOf(sweep: Sweep): readonly Chart[] {
  const names = new Set(sweep.points.flatMap((point) => point.regions.map(({ region }) => region)));
  const regions = [...names].map((region) => ({ region, datacenters: [] }));
  const byRegion = REGION_METRICS.map(({ name, heading, meaning }) => ({
    heading,
    meaning,
    unit: "ms",
    lines: regions.flatMap(({ region }) =>
      ["p50", "p99"].map((percentile) => ({
        label: `${region} ${percentile}`,
        className: `${regionClass(regions, region)} line-${percentile}`,
        name: `${name}.${percentile}`,
        region,
      })),
    ),
  }));
  const stale = {
    heading: "stale reads",
    meaning: "share of the eventual reads that missed a committed write",
    unit: "%",
    lines: regions.map(({ region }) => ({
      label: region,
      className: regionClass(regions, region),
      name: "staleReads.percent",
      region,
    })),
  };
  const ofCluster = shownMetrics(sweep)
    .filter(({ name }) => !/\.p\d+$/.test(name) && name !== "atRisk.entries")
    .map((metric) => ({
      ...metric,
      lines: [{ label: metric.heading, className: "series-8", name: metric.name, region: "" }],
    }));
  const isLag = ({ heading }: Chart): boolean => heading === "replication lag";
  return [...byRegion.filter(isLag), ...ofCluster, ...byRegion.filter((chart) => !isLag(chart)), stale];
}

function curves(sweep: Sweep, axis: Axis, chart: Chart): Markup | null {
  const series = chart.lines
    .map(
      ({ name, region, ...line }): CurveSeries => ({
        ...line,
        values: sweep.points.map((point) => findMetric(point, name, region) ?? null),
      }),
    )
    .filter(({ values }) => values.some((value) => value !== null));
  return series.length === 0 ? null : curveFigure(sweep, axis, { ...chart, series, hasLegend: chart.lines.length > 1 });
}

function curveFigure(
  { points, boundary }: Sweep,
  { path }: Axis,
  { heading, meaning, unit, series, hasLegend }: Curves,
): Markup {
  const values = points.map((point) => point.values[path] ?? "");
  const magnitudes = values.flatMap((value) => magnitudeOf(value) ?? []);
  const isNumeric = magnitudes.length === values.length;
  // A logarithmic axis has no zero, so the point without lag stands one step before the others.
  const zeroAt = isLagPath(path) ? Math.min(...magnitudes.filter((it) => it > 0)) / 2 : 0;
  const isSpread = isLogarithmic({
    low: Math.min(...magnitudes.map((it) => it || zeroAt)),
    high: Math.max(...magnitudes),
  });
  const positions = magnitudes.map((it) => (isSpread ? it || zeroAt : it));
  const scale = isSpread ? "logarithmic" : "linear";
  const chart = CurveChart({
    description: `${heading} by ${path}`,
    unit,
    axis: { label: path, scale: isNumeric ? scale : "categories" },
    points: points.map(({ saturated }, i) => ({
      label: values[i] ?? "",
      position: isNumeric ? (positions[i] ?? 0) : i,
      saturated,
    })),
    series,
    limit:
      boundary?.outcome === "found"
        ? { index: values.indexOf(boundary.passes), label: `passes at ${boundary.passes}` }
        : undefined,
  });
  const legend = series.map(
    ({ label, className }) =>
      markup`<li><svg class="key" viewBox="0 0 28 8"><path class="curve ${className}" d="M1 4H27"/></svg>${label}</li>`,
  );
  return markup`<figure><figcaption><strong>${heading}</strong>${`: ${meaning}`}</figcaption>${chart}${hasLegend ? markup`<ul class="legend">${legend}</ul>` : null}</figure>`;
}

function heatMaps(sweep: Sweep, rows: Axis, columns: Axis): readonly Markup[] {
  const metrics = shownMetrics(sweep).filter(({ name }) => name !== "atRisk.entries");
  const isLag = ({ name }: { readonly name: string }): number => Number(name.startsWith("replicationLagMs"));
  return metrics
    .toSorted((a, b) => isLag(b) - isLag(a))
    .map(({ name, heading, unit, meaning }) => {
      const cells = rows.values.map((row) =>
        columns.values.map((column) => {
          const point = sweep.points.find(({ values }) => values[rows.path] === row && values[columns.path] === column);
          const metric = point && findMetric(point, name);
          return metric ? { value: metric.mean, text: textWithUnit(metric, unit), saturated: point.saturated } : null;
        }),
      );
      return markup`<figure><figcaption><strong>${heading}</strong>${`: ${meaning}`}</figcaption>${HeatMap({ name: heading, rows, columns, cells })}</figure>`;
    });
}

function ranking(sweep: Sweep, { path }: Axis): Markup {
  const metrics = shownMetrics(sweep).filter(({ name }) => RANKING_METRICS.includes(name));
  const rows = sweep.points.map((point, row) => {
    const bars = metrics.map(({ name, unit }, i) => {
      const metric = findMetric(point, name);
      const longest = Math.max(...sweep.points.map((other) => findMetric(other, name)?.mean ?? 0));
      return metric === undefined
        ? markup`<td>–</td>`
        : markup`<td><span class="meter series-${i === 0 ? 1 : 8}" style="--share:${metric.mean / longest}"></span>${textWithUnit(metric, unit)}</td>`;
    });
    return markup`<tr><th scope="row">${sweep.placement ? String(point.values[path]).split("+").map(placeOf).join(" + ") : String(point.values[path])}${row < sweep.tooCloseToCall ? markup` <small>too close to call</small>` : null}</th>${bars}</tr>`;
  });
  return markup`<figure class="ranking scroll"><table><thead><tr><th>${sweep.placement ? "primary + replicas" : "primary region"}</th>${metrics.map(({ heading }) => markup`<th>${heading}</th>`)}</tr></thead><tbody>${rows}</tbody></table></figure>`;
}

function textWithUnit(metric: PointMetric, unit: SweepMetric["unit"]): string {
  return `${estimateText(metric, unit)}${unit === "ms" ? "" : ` ${unit}`}`;
}

function winnerMap({ placement, tooCloseToCall, points: [best] }: Sweep): readonly Markup[] {
  if (placement === undefined || best === undefined) {
    return [];
  }
  const placed = String(best.values[PLACEMENT_PATH]).split("+");
  const regions = best.regions.map(({ region }) => ({ region, datacenters: placed.includes(region) ? [region] : [] }));
  const title = tooCloseToCall === 0 ? "the best placement" : "one of the placements that are too close to call";
  const map = regionMap(regions, placed[0] ?? "", placeOf);
  return [
    markup`<figure class="ranking"><figcaption><strong>${title}</strong>: ringed, the primary region; filled, replicas; hollow, clients only</figcaption>${map}</figure>`,
  ];
}

function gains({ placement }: Sweep): readonly Markup[] {
  const rows = (placement?.bestBySize ?? []).map(({ regions, latencyMs }, replicas, all) => {
    const gainMs = (all[replicas - 1]?.latencyMs ?? Number.NaN) - latencyMs;
    return markup`<tr><th scope="row">${replicas}</th><td><span class="meter series-1" style="--share:${latencyMs / (all[0]?.latencyMs ?? 1)}"></span>${formatNumber(latencyMs)} ms</td><td class="narrow">${replicas === 0 ? "" : `${formatNumber(gainMs)} ms`}</td><td class="wide">${regionsText(regions, placeOf)}</td></tr>`;
  });
  return rows.length === 0
    ? []
    : [
        markup`<figure class="ranking scroll"><table><thead><tr><th>replica regions</th><th>calculated latency</th><th>gain</th><th>a set with that latency</th></tr></thead><tbody>${rows}</tbody></table></figure>`,
      ];
}
