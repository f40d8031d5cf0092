// Metrics against a setting, with confidence intervals, and the saturated part of the axis shaded. Static SVG.

import { formatNumber } from "@kvorum/base";
import { type Markup, markup } from "../markup.ts";
import { linearScale, logarithmicScale, PLOT, type Scale, tickText, xOf, yOf } from "./axis.ts";
import { valueLines } from "./value-line.ts";

export interface CurveSeries {
  readonly label: string;
  /** Sets the colour and the dashes. */
  readonly className: string;
  /** One per point; null: not measured. */
  readonly values: readonly ({
    readonly mean: number;
    readonly low: number | null;
    readonly high: number | null;
  } | null)[];
}

export interface CurveChartOptions {
  /** For screen readers. */
  readonly description: string;
  readonly unit: string;
  /** Categories have no order, so their points are not joined. */
  readonly axis: { readonly label: string; readonly scale: "linear" | "logarithmic" | "categories" };
  /** By ascending position. */
  readonly points: readonly {
    readonly label: string | number | boolean;
    readonly position: number;
    readonly saturated: boolean;
  }[];
  readonly series: readonly CurveSeries[];
  /** A vertical line at the point with this index. */
  readonly limit?: { readonly index: number; readonly label: string } | undefined;
}

/** Past this ratio of the largest mean to the smallest, a linear axis would flatten the lower curves. */
const LOGARITHMIC_RATIO = 30;
/** About the width of a character of a tick, on a phone. */
const CHARACTER_WIDTH = 10;
const AXIS_LABEL_HEIGHT = 16;
const FOOT = PLOT.height - PLOT.bottom;

export function CurveChart(options: CurveChartOptions): Markup {
  const { description, unit, axis, series } = options;
  const xs = xsOf(options);
  const scale = scaleOf(options);
  return markup`<svg class="chart" viewBox="0 0 ${PLOT.width} ${PLOT.height + AXIS_LABEL_HEIGHT}" role="img" aria-label="${description}">
${saturatedBands(options, xs)}
${valueLines(scale, unit)}
${ticks(options, xs)}
${limitLine(options, xs)}
<text class="tick" x="${xOf(0.5)}" y="${PLOT.height + 8}" text-anchor="middle">${axis.label}</text>
${series.map((one) => curve(one, { xs, scale, unit, isJoined: axis.scale !== "categories" }))}
</svg>`;
}

function xsOf({ axis, points }: CurveChartOptions): readonly number[] {
  const positions = points.map(({ position }) => (axis.scale === "logarithmic" ? Math.log(position) : position));
  const [first = 0, last = 0] = [positions[0], positions.at(-1)];
  const margin = axis.scale === "categories" ? 0.5 / points.length : 0.04;
  return positions.map((at) => xOf(first === last ? 0.5 : margin + ((1 - 2 * margin) * (at - first)) / (last - first)));
}

/** An interval of few seeds can be far wider than its mean; it is clipped rather than allowed to flatten the curve. */
function scaleOf({ series, unit }: CurveChartOptions): Scale {
  const values = series.flatMap((one) => one.values.filter((value) => value !== null));
  const means = values.map(({ mean }) => mean);
  const smallest = Math.min(...means);
  const largest = Math.max(...means);
  if (unit === "ms" && smallest > 0 && largest / smallest > LOGARITHMIC_RATIO) {
    return logarithmicScale(smallest, largest);
  }
  return linearScale(Math.min(1.5 * largest, Math.max(...values.map(({ mean, high }) => high ?? mean))));
}

/** Each reaches halfway to the neighbouring points. */
function saturatedBands({ points }: CurveChartOptions, xs: readonly number[]): readonly Markup[] {
  const edge = (i: number): number =>
    i === 0 ? xOf(0) : i === xs.length ? xOf(1) : ((xs[i - 1] ?? 0) + (xs[i] ?? 0)) / 2;
  return points.flatMap(({ saturated }, i) => {
    if (!saturated || points[i - 1]?.saturated) {
      return [];
    }
    const next = points.findIndex((point, j) => j > i && !point.saturated);
    const left = edge(i);
    const right = edge(next === -1 ? points.length : next);
    const isFirst = points.findIndex((point) => point.saturated) === i;
    return markup`<rect class="band" x="${left}" width="${right - left}" y="${PLOT.top}" height="${FOOT - PLOT.top}"/>
${isFirst ? markup`<text class="tick band-label" x="${Math.max(right, PLOT.left + 110)}" y="${PLOT.top - 6}" text-anchor="end">saturated</text>` : null}`;
  });
}

/** Its label is inside the plot, since that of the saturated part is above it. */
function limitLine({ limit }: CurveChartOptions, xs: readonly number[]): Markup | null {
  const x = limit && xs[limit.index];
  if (limit === undefined || x === undefined) {
    return null;
  }
  const isOnRight = x > xOf(0.5);
  return markup`<line class="limit" x1="${x}" x2="${x}" y1="${PLOT.top}" y2="${FOOT}"/>
<text class="tick band-label of-limit" x="${x + (isOnRight ? -6 : 6)}" y="${PLOT.top + 14}" text-anchor=${isOnRight ? "end" : "start"}>${limit.label}</text>`;
}

/** A mark at every point, and a label where it does not overlap the previous one. */
function ticks({ points }: CurveChartOptions, xs: readonly number[]): readonly Markup[] {
  let freeFromX = 0;
  return points.map(({ label }, i) => {
    const x = xs[i] ?? 0;
    const text = typeof label === "number" ? tickText(label) : String(label);
    const halfWidth = (CHARACTER_WIDTH * (text.length + 1)) / 2;
    const fits = x - halfWidth >= freeFromX;
    freeFromX = fits ? x + halfWidth : freeFromX;
    return markup`<line class="grid" x1="${x}" x2="${x}" y1="${FOOT}" y2="${FOOT + 5}"/>
${fits ? markup`<text class="tick" x="${x}" y="${FOOT + 20}" text-anchor="middle">${text}</text>` : null}`;
  });
}

function curve(
  { label, className, values }: CurveSeries,
  {
    xs,
    scale,
    unit,
    isJoined,
  }: { readonly xs: readonly number[]; readonly scale: Scale; readonly unit: string; readonly isJoined: boolean },
): Markup {
  const y = (value: number): number => yOf(scale.shareOf(value));
  const line = values.map((value, i) =>
    value === null ? "" : `${isJoined && values[i - 1] ? "L" : "M"}${xs[i]} ${y(value.mean)}`,
  );
  const marks = values.flatMap((value, i) => {
    if (value === null) {
      return [];
    }
    const { mean, low, high } = value;
    const x = xs[i] ?? 0;
    const interval =
      low === null || high === null
        ? null
        : markup`<path class="interval" d="M${x - 3} ${y(low)}h6m-3 0V${y(high)}m-3 0h6"/>`;
    return markup`${interval}<circle class="point" cx="${x}" cy="${y(mean)}" r="3"><title>${label}: ${formatNumber(mean)} ${unit}</title></circle>`;
  });
  return markup`<path class="curve ${className}" d="${line.join("")}"/><g class="${className.split(" ")[0] ?? ""}">${marks}</g>`;
}
