// Time series of the run, with faults and episodes as bands: latency, throughput, replication lag and exposure.

import { formatExactMs, formatMs, formatNumber } from "@kvorum/base";
import {
  datacenterClass,
  type FaultBand,
  hasValues,
  type Markup,
  markup,
  regionClass,
  TimeChart,
  type TimeChartOptions,
  type TimeSeries,
} from "@kvorum/drawing";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import { medianOf } from "@kvorum/measurements";
import { episodesOf } from "../episodes.ts";
import { SAMPLE_MS_LIVE, SAMPLE_MS_SIM } from "../limits.ts";
import { regionOf } from "../metrics.ts";
import { dateTicksOf, momentText } from "../moments.ts";
import { failedChecksOf, type Report } from "../report.ts";
import type { ClientPoint, ExposurePoint, ReplicaPoint } from "../series-schema.ts";
import type { FaultRow } from "../trace-schema.ts";
import { coloredRegions } from "./colored-regions.ts";
import { moment } from "./metric.ts";

const LATENCIES = {
  writes: { heading: "Writes", p50: "writeMsP50", p99: "writeMsP99" },
  "strong reads": { heading: "Strong reads", p50: "strongReadMsP50", p99: "strongReadMsP99" },
  "eventual reads": { heading: "Eventual reads", p50: "eventualReadMsP50", p99: "eventualReadMsP99" },
} as const;

/** A slightly late sample is not a gap. */
const EXPOSURE_GAP_SAMPLES = 3;

/** How a p99 is drawn; the legend names the p50 beside it, of the same colour. */
const P99_LINE = "line-p99";

/** The charts that stand beside the medians. */
const LEADING_CHARTS = 2;
/** Faults that the legend of the first chart names; the list has them all. */
const LEGEND_FAULTS_MAX = 8;

const LAG = "Lag by region";

/** The charts that show the failed checks and the worst episode best, with a legend of the faults. */
export function leadingCharts(report: Report): readonly Markup[] {
  const frame = frameOf(report);
  const faults = report.faults.flatMap((fault, i) =>
    fault.failure === null ? markup`<li><b>${i + 1}</b> ${fault.kind} ${fault.target}</li>` : [],
  );
  const [first = null, ...others] = chartsOf(report)
    .slice(0, LEADING_CHARTS)
    .map((chart) => chartFigure(chart, frame, report));
  const key = faults.length > LEGEND_FAULTS_MAX ? markup`<li>Numbers are <a href="#series">faults</a></li>` : faults;
  return first === null
    ? []
    : [first, ...(faults.length === 0 ? [] : [markup`<ul class="legend of-faults">${key}</ul>`]), ...others];
}

/** The other charts. Null when there are none, and no faults. */
export function seriesSection(report: Report): Markup | null {
  const charts = chartsOf(report).slice(LEADING_CHARTS);
  if (charts.length + report.faults.length === 0) {
    return null;
  }
  const frame = frameOf(report);
  return markup`<p class="note">${report.rampFiles === undefined ? "Time since the load began" : `Times are those of ${report.rampFiles[0]?.file}`}. Letters are episodes. ${report.faults.length === 0 ? "There were no faults." : "Numbers are the faults of this list:"}</p>
${faultList(report)}
<div class="charts">${charts.map((chart) => chartFigure(chart, frame, report))}</div>`;
}

/** By its rank: A to Z, then numbered. */
export function episodeLabel(rank: number): string {
  return "ABCDEFGHIJKLMNOPQRSTUVWXYZ"[rank] ?? `E${rank + 1}`;
}

/** The charts that have values. Those of the failed checks come first, then those of the worst episode. */
function chartsOf(report: Report): readonly Chart[] {
  const [worst] = episodesOf(report);
  const leading = [
    ...failedChecksOf(report).flatMap(({ violation }) => (violation && findHeading(violation.metric)) ?? []),
    ...(worst?.outages.length || worst?.overloads.some(({ resource }) => resource !== undefined)
      ? [LATENCIES.writes.heading]
      : []),
    ...(worst?.backlogs.length ? [LAG] : []),
    ...(worst?.failures.length ? ["Failures"] : []),
    ...(worst?.slowdowns ?? []).map(({ operations }) => LATENCIES[operations].heading),
    ...(worst?.recoveries.length && worst.backlogs.length + worst.outages.length === 0 ? ["Replicas behind"] : []),
    LAG,
  ];
  const rankOf = ({ heading }: Chart): number =>
    leading.includes(heading) ? leading.indexOf(heading) : leading.length;
  return [...clientCharts(report), ...replicaCharts(report), ...exposureCharts(report)]
    .filter(({ series }) => series.some(hasValues))
    .sort((a, b) => rankOf(a) - rankOf(b));
}

/** Of the chart that shows a metric. */
function findHeading(metric: string): string | undefined {
  if (/LagMs|catchUpMs|staleReads|timeToVisibleMs|\.ageMs/.test(metric)) {
    return LAG;
  }
  const byPart = {
    writeMs: LATENCIES.writes.heading,
    outages: LATENCIES.writes.heading,
    strongReadMs: LATENCIES["strong reads"].heading,
    eventualReadMs: LATENCIES["eventual reads"].heading,
    operations: "Failures",
    Exposure: "Unreplicated data",
  };
  return Object.entries(byPart).find(([part]) => metric.includes(part))?.[1];
}

type Frame = Pick<TimeChartOptions, "endMs" | "bands" | "ticks">;

function frameOf(report: Report): Frame {
  const endMs = endOfRunMs(report);
  const episodes = episodesOf(report).map(
    ({ fromMs, toMs }, rank): FaultBand => ({
      kind: "episode",
      label: episodeLabel(rank),
      title: `episode from ${momentText(fromMs, report)}`,
      fromMs,
      toMs: Math.min(toMs, endMs),
    }),
  );
  return { endMs, ticks: dateTicksOf(report, endMs), bands: [...episodes, ...faultBands(report)] };
}

interface Chart extends Pick<TimeChartOptions, "unit" | "scale" | "series"> {
  readonly heading: string;
  readonly note: string;
}

function chartFigure({ heading, note, ...drawn }: Chart, frame: Frame, report: Report): Markup {
  return markup`<figure>
<figcaption><strong>${heading}</strong> ${note}</figcaption>
${TimeChart({ description: `${heading} over time`, ...drawn, ...frame })}
${legend(drawn.series)}
${unseenTable(drawn.series, drawn.unit, report)}
</figure>`;
}

/** The text alternative of a chart: each curve's range and peak. */
function unseenTable(series: readonly TimeSeries[], unit: string, report: Report): Markup {
  return markup`<div class="unseen"><table>
<thead><tr><th>Curve${unit === "ms" ? "" : `, in ${unit}`}</th><th>min</th><th>median</th><th>max</th><th>max at</th></tr></thead>
<tbody>${series.filter(hasValues).map((one) => curveRow(one, unit === "ms" ? formatMs : formatNumber, report))}</tbody>
</table></div>`;
}

function curveRow({ label, points }: TimeSeries, format: (value: number) => string, report: Report): Markup {
  const known = points
    .flatMap(([atMs, value]) => (value === null ? [] : [{ atMs, value }]))
    .sort((a, b) => a.value - b.value);
  const most = known.at(-1);
  const values = [known[0]?.value, medianOf(known.map(({ value }) => value)), most?.value];
  const cells = values.map((value) => markup`<td>${format(value ?? 0)}</td>`);
  return markup`<tr><th scope="row">${label}</th>${cells}<td>${momentText(most?.atMs ?? 0, report)}</td></tr>`;
}

function legend(series: readonly TimeSeries[]): Markup {
  return markup`<ul class="legend">${series
    .filter((one) => hasValues(one) && !one.className.endsWith(P99_LINE))
    .map(
      ({ className, label }) =>
        markup`<li><svg class="key" viewBox="0 0 28 8" aria-hidden="true"><path class="curve ${className}" d="M1 4H27"/></svg>${label}</li>`,
    )}</ul>`;
}

function clientCharts(report: Report): readonly Chart[] {
  const { bucketMs, completions } = report.series;
  const when = completions === undefined ? "when they were due" : "when they ended";
  const hasFailures = report.series.clients.some(({ points }) => points.some(({ failed }) => failed > 0));
  const perSecond = (count: number): number => (count * 1_000) / bucketMs;
  const latencies = Object.values(LATENCIES).map(({ heading, p50, p99 }) => ({
    heading,
    note: `p50 and, dotted, p99 of every ${formatMs(bucketMs)}, counted ${when}.${hasFailures ? ` A failure counts as ${formatExactMs(TIMEOUT_MS_DEFAULT)}.` : ""}`,
    unit: "ms",
    scale: "logarithmic" as const,
    series: [
      ...clientSeries(report, { what: "p50", line: "line-1", pointValue: (point) => point[p50] }),
      ...clientSeries(report, { what: "p99", line: P99_LINE, pointValue: (point) => point[p99] }),
    ],
  }));
  return [
    ...latencies,
    {
      heading: "Operations",
      note: `that succeeded, per second, counted ${when}.`,
      unit: "per second",
      scale: "linear",
      series: clientSeries(report, { what: "", line: "line-1", pointValue: ({ succeeded }) => perSecond(succeeded) }),
    },
    ...(hasFailures
      ? [
          {
            heading: "Failures",
            note: `per second, counted ${when}.`,
            unit: "per second",
            scale: "linear" as const,
            series: clientSeries(report, { what: "", line: "line-1", pointValue: ({ failed }) => perSecond(failed) }),
          },
        ]
      : []),
  ];
}

interface ClientSeriesOptions {
  /** Follows the region's name. */
  readonly what: string;
  readonly line: string;
  readonly pointValue: (point: ClientPoint) => number | null;
}

function clientSeries(report: Report, { what, line, pointValue }: ClientSeriesOptions): readonly TimeSeries[] {
  const { clients, completions } = report.series;
  return (completions ?? clients).map(({ region, points }, i) => ({
    label: `${region} ${what}`.trimEnd(),
    className: `${regionClass(coloredRegions(report), region)} ${line}`,
    path: `series.${completions ? "completions" : "clients"}[${i}].points`,
    points: points.map((point) => [point.atMs, pointValue(point)] as const),
  }));
}

function replicaCharts(report: Report): readonly Chart[] {
  const stretch = formatMs(report.series.bucketMs);
  const seriesOf = (pointValue: (point: ReplicaPoint) => number | null): readonly TimeSeries[] =>
    report.series.replicas.map(({ datacenter, points }, i) => ({
      label: datacenter,
      className: datacenterClass(coloredRegions(report), datacenter),
      path: `series.replicas[${i}].points`,
      points: points.map((point) => [point.atMs, pointValue(point)] as const),
    }));
  return [
    {
      heading: "Replicas behind",
      note: `in entries committed but not applied, the maximum of every ${stretch}. A gap means that the replica did not respond.`,
      unit: "entries",
      scale: "linear",
      series: seriesOf(({ lagEntries }) => lagEntries),
    },
    {
      heading: "Age of what replicas serve",
      note: `at most, as each replica can prove it; the maximum of every ${stretch}. Without writes it is the time since the last heartbeat. A gap means that the age is unknown.`,
      unit: "ms",
      scale: "linear",
      series: seriesOf(({ freshnessAgeMs }) => freshnessAgeMs),
    },
  ];
}

/** The line of lag continues across a pause between writes that is shorter than this. */
const LAG_GAP_MS_MIN = 2_000;
/** A commit has just begun if its age is less than this share of the next interval's. Jitter changes lag by less. */
const JUST_BEGUN_SHARE_MAX = 0.8;

function exposureCharts(report: Report): readonly Chart[] {
  const { bucketMs } = report.series;
  const seriesOf = (pointValue: (point: ExposurePoint) => number | null): readonly TimeSeries[] =>
    report.series.exposure.map(({ region, points }, i) => ({
      label: region,
      className: `${regionClass(coloredRegions(report), region)} line-1`,
      path: `series.exposure[${i}].points`,
      gapMs: Math.max(bucketMs, EXPOSURE_GAP_SAMPLES * (report.mode === "live" ? SAMPLE_MS_LIVE : SAMPLE_MS_SIM)),
      points: points.map((point) => [point.atMs, pointValue(point)] as const),
    }));
  const delayed = delayedLinesOf(report);
  const lateReplicas = (report.series.lateReplicas ?? [])
    .filter(({ datacenter }) => !delayed.some(({ covered }) => covered.includes(datacenter)))
    .map(
      ({ datacenter, points }): TimeSeries => ({
        label: datacenter,
        // The solid line is the region's.
        className: datacenterClass(coloredRegions(report), datacenter, { skippedStyles: 1 }),
        path: null,
        gapMs: bucketMs,
        points: points.map(({ atMs, lagMs }) => [atMs, lagMs] as const),
      }),
    );
  const regionLines = seriesOf(({ ageMs }) => ageMs).map((series) => ({
    ...series,
    points: delayed.find(({ region }) => region === series.label)?.points ?? series.points,
  }));
  const delayNote = delayed.length === 0 ? "" : " In a delayed region, it is the oldest commit that is not applied.";
  const replicasNote =
    lateReplicas.length === 0
      ? ""
      : " A replica that applied commits later has its own line, and counts in replicationLagMs.";
  return [
    {
      heading: "Unreplicated data",
      note:
        "the lowest line is the data at risk. Per region, the maximum per interval of entries committed but not " +
        "known to be durable there. While the source is down, its last known position is used as a bound. A gap " +
        "means that there was no leader.",
      unit: "entries",
      scale: "linear",
      series: seriesOf(({ entries }) => entries),
    },
    {
      heading: LAG,
      note: `age of the oldest commit that is not on disk there, the maximum of every ${formatMs(bucketMs)}.${delayNote} Without writes, there is no line.${replicasNote}`,
      unit: "ms",
      scale: "linear",
      series: [...regionLines, ...lateReplicas].map((series) => ({
        ...series,
        path: null,
        gapMs: Math.max(series.gapMs ?? 0, LAG_GAP_MS_MIN),
        points: measuredLagsOf(series.points, bucketMs),
      })),
    },
  ];
}

/** A replica's line looks like its region's unless it exceeds that by this factor. */
const DISTINCT_LINE_FACTOR_MIN = 1.1;

interface DelayedLine extends Pick<TimeSeries, "points"> {
  readonly region: string;
  /** The datacenters that need no line of their own. */
  readonly covered: readonly string[];
}

/**
 * A region with a delay or a `lag` fault flushes a commit at once, so its exposure says nothing about its lag. Its line is that of its most advanced replica.
 * If one of its replicas has no series, that one kept up with the exposure.
 */
function delayedLinesOf({ topology, series, lagPeriods = [] }: Report): readonly DelayedLine[] {
  return topology.regions.flatMap(({ region, datacenters, replicationDelayMs }) => {
    const own = (series.lateReplicas ?? []).filter((it) => regionOf(topology, it.datacenter) === region);
    const isDelayed = replicationDelayMs || lagPeriods.some(({ regions }) => regions.includes(region));
    if (!isDelayed || own.length < datacenters.length) {
      return [];
    }
    const points = (own[0]?.points ?? []).map(({ atMs }, i) => {
      const knownMs = own.flatMap((it) => it.points[i]?.lagMs ?? []);
      return [atMs, knownMs.length === 0 ? null : Math.min(...knownMs)] as const;
    });
    const covered = own.filter((it) =>
      it.points.every(({ lagMs }, i) => (lagMs ?? 0) <= DISTINCT_LINE_FACTOR_MIN * (points[i]?.[1] ?? 0)),
    );
    return { region, points, covered: covered.map(({ datacenter }) => datacenter) };
  });
}

/**
 * Between writes, an interval has no commit in flight, or only one that has just begun and that the next interval sees arrive.
 * It has measured no lag, and a line near zero would read as instant replication.
 */
function measuredLagsOf(points: TimeSeries["points"], bucketMs: number): TimeSeries["points"] {
  const canBridge = 2 * bucketMs <= LAG_GAP_MS_MIN;
  return points.filter(([, ageMs], i) => {
    const nextMs = points[i + 1]?.[1] ?? 0;
    const hasJustBegun = ageMs !== null && canBridge && ageMs < Math.min(bucketMs, nextMs * JUST_BEGUN_SHARE_MAX);
    return ageMs !== 0 && !hasJustBegun;
  });
}

/** The time of the last event in the charts. */
function endOfRunMs({ phases, faults, series }: Report): number {
  const pointsOf = (rows: readonly { readonly points: readonly { readonly atMs: number }[] }[]): readonly number[] =>
    rows.map(({ points }) => points.at(-1)?.atMs ?? 0);
  return Math.max(
    1,
    ...phases.map(({ toMs }) => toMs),
    ...faults.map(({ atMs, endedAtMs }) => endedAtMs ?? atMs),
    ...pointsOf(series.completions ?? series.clients).map((atMs) => atMs + series.bucketMs),
    ...pointsOf(series.replicas),
    ...pointsOf(series.exposure),
  );
}

/** A failed injection has no band; an instantaneous or never healed fault is a line. */
function faultBands(report: Report): readonly FaultBand[] {
  return report.faults.flatMap((fault, i) =>
    fault.failure === null
      ? [
          {
            kind: "fault" as const,
            label: String(i + 1),
            title: titleOf(fault, report),
            fromMs: fault.atMs,
            toMs: fault.endedAtMs ?? fault.atMs,
          },
        ]
      : [],
  );
}

/** Null without faults. */
function faultList({ faults }: Report): Markup | null {
  return faults.length === 0 ? null : markup`<ol class="faults">${faults.map(faultItem)}</ol>`;
}

function faultItem(fault: FaultRow, i: number): Markup {
  const { atMs, endedAtMs, detail, failure } = fault;
  const until = endedAtMs === null ? null : markup` to ${moment(`faults[${i}].endedAtMs`, endedAtMs)}`;
  return markup`<li><strong>${nameOf(fault)}</strong>, ${moment(`faults[${i}].atMs`, atMs)}${until}${detail === "" ? "" : `: ${detail}`}${failure === null ? null : markup` <span class="bad">(not done: ${failure})</span>`}</li>`;
}

function titleOf(fault: FaultRow, report: Report): string {
  return `${nameOf(fault)}, from ${momentText(fault.atMs, report)}`;
}

function nameOf({ kind, target, name }: FaultRow): string {
  return `${kind} ${target}${name === null ? "" : ` (${name})`}`;
}
