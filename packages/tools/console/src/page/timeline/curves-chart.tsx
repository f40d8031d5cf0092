// A time series chart, drawn by uPlot. The legend shows each series' last value.
import { useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { formatRoughMs } from "@kvorum/base";
import { formatTime } from "../clients/format.ts";
import type { Size } from "../hooks/use-size.ts";
import type { Curve, Curves } from "./curves.ts";
import type { TimeRange } from "./time-range.ts";

/** Width of the axis left of the plot; must match timeline.css. */
const SCALE_WIDTH = 52;
/** Half of the last moment's label, right of the plot; timeline.css has the same. */
const EDGE_WIDTH = 16;
/** Candidate intervals between axis labels, in ms. */
const AXIS_STEPS_MS = [100, 200, 500, 1_000, 2_000, 5_000, 10_000, 15_000, 30_000, 60_000, 120_000, 300_000];
/** Synchronizes the cursor between the charts. */
const CURSOR = uPlot.sync("timeline");

interface CurvesChartProps {
  readonly title: string;
  readonly data: Curves;
  /** The legend omits an older value. */
  readonly legendAgeMsMax?: number;
  readonly timeRange: TimeRange;
  /** The class that gives a region its colour, as `--series`. */
  readonly colorClassOf: (region: string) => string;
}

export function CurvesChart({ title, data, legendAgeMsMax = Infinity, timeRange, colorClassOf }: CurvesChartProps) {
  const place = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLUListElement>(null);
  const chart = useRef<uPlot | null>(null);
  const shown = useRef(timeRange);
  shown.current = timeRange;
  const ids = data.curves.map(({ id }) => id).join("\n");
  useLayoutEffect(() => {
    const root = place.current;
    if (root === null) {
      return;
    }
    const colorOf = (i: number): string => {
      const key = legend.current?.children[i];
      return key === undefined ? "" : getComputedStyle(key).getPropertyValue("--series");
    };
    const made = new uPlot(optionsFor(data.curves, { shown, colorOf, size: sizeOf(root) }), tableOf(data), root);
    chart.current = made;
    const resized = new ResizeObserver(() => made.setSize(sizeOf(root)));
    resized.observe(root);
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    const redraw = (): void => made.redraw();
    scheme.addEventListener("change", redraw);
    return () => {
      scheme.removeEventListener("change", redraw);
      resized.disconnect();
      made.destroy();
      chart.current = null;
    };
  }, [ids]);
  useLayoutEffect(() => chart.current?.setData(tableOf(data)), [data, timeRange.fromMs, timeRange.toMs]);
  return (
    <figure class="timeline-chart">
      <figcaption>
        {title}
        <ul ref={legend}>
          {data.curves.map((curve) => (
            <li key={curve.id} class={colorClassOf(curve.region)}>
              <LineKey dash={curve.dash} /> {curve.name} <strong>{latestOf(curve, data.atMs, legendAgeMsMax)}</strong>
            </li>
          ))}
        </ul>
      </figcaption>
      <div class="timeline-plot" ref={place} aria-hidden="true" />
    </figure>
  );
}

function LineKey({ dash }: Pick<Curve, "dash">) {
  return (
    <svg width="18" height="6" aria-hidden="true">
      <line x1="0" x2="18" y1="3" y2="3" stroke-dasharray={dash.join(" ")} />
    </svg>
  );
}

function latestOf({ valuesMs }: Curve, atMs: Curves["atMs"], ageMsMax: number): string {
  const sinceMs = (atMs.at(-1) ?? 0) - ageMsMax;
  const latest = valuesMs.findLast((value, i) => value !== null && (atMs[i] ?? 0) >= sinceMs);
  return latest == null ? "–" : formatRoughMs(latest);
}

function tableOf({ atMs, curves }: Curves): uPlot.AlignedData {
  return [[...atMs], ...curves.map(({ valuesMs }) => [...valuesMs])];
}

interface Look {
  readonly shown: { readonly current: TimeRange };
  readonly colorOf: (curve: number) => string;
  readonly size: Size;
}

function sizeOf({ clientWidth, clientHeight }: HTMLElement): Size {
  return { width: clientWidth, height: clientHeight };
}

/** The top of the scale. A low chart has space for three labels, so the top and its half must be round numbers. */
function roundUp(valueMs: number): number {
  const unit = 10 ** Math.floor(Math.log10(valueMs));
  return unit * ([1, 2, 3, 4, 6].find((factor) => factor * unit >= valueMs) ?? 10);
}

/** Not rounded: half of 5 minutes is not "3 min". */
function formatTick(valueMs: number): string {
  return valueMs < 1_000 ? `${valueMs} ms` : `${valueMs / 1_000} s`;
}

/** The values beside a gap get a dot, since a single one draws no line. */
function endsOfLines({ data }: uPlot, series: number): number[] {
  const values = [...(data[series] ?? [])];
  return [...values.keys()].filter((i) => values[i] != null && (values[i - 1] == null || values[i + 1] == null));
}

function optionsFor(curves: readonly Curve[], { shown, colorOf, size }: Look): uPlot.Options {
  const soft = (u: uPlot): string => getComputedStyle(u.root).color;
  const grid = { stroke: (u: uPlot) => getComputedStyle(u.root).borderColor, width: 1 };
  return {
    ...size,
    padding: [8, EDGE_WIDTH, 0, 0],
    legend: { show: false },
    cursor: { sync: { key: CURSOR.key }, drag: { x: false, y: false }, y: false },
    scales: {
      x: { time: false, range: () => [shown.current.fromMs, shown.current.toMs] },
      y: { range: (_, __, most) => [0, roundUp(Math.max(1, most))] },
    },
    axes: [
      {
        stroke: soft,
        grid,
        size: 20,
        ticks: { show: false },
        incrs: AXIS_STEPS_MS,
        values: (_, all) => all.map((atMs) => formatTime(atMs).replace(/\.00$/, "")),
      },
      {
        stroke: soft,
        grid,
        size: SCALE_WIDTH,
        splits: (_, __, ___, top) => [0, top / 2, top],
        ticks: { show: false },
        values: (_, all) => all.map(formatTick),
      },
    ],
    series: [
      {},
      ...curves.map(({ dash }, i) => ({
        stroke: () => colorOf(i),
        width: 2,
        dash: [...dash],
        points: { show: false, filter: endsOfLines, size: 4, fill: () => colorOf(i) },
      })),
    ],
  };
}
