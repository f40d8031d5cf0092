// Charts of the distributions: one per metric, with a curve per client region. Also P(visible after t), as measured and
// as predicted from the links.

import { CdfChart, type CdfSeries, type Markup, markup, regionClass, ScrollArea } from "@kvorum/drawing";
import { placeOf } from "@kvorum/wan";
import { rttMsOf } from "../links.ts";
import { distributionOf, isMeasured, REGION_METRICS, type RegionMetric } from "../region-metrics.ts";
import type { RegionRow, Visibility } from "../region-schema.ts";
import type { Report } from "../report.ts";
import { coloredRegions } from "./colored-regions.ts";
import { duration, member, metricValue } from "./metric.ts";

/** Null when nothing was measured. */
export function distributionsSection(report: Report): Markup | null {
  const metrics = REGION_METRICS.filter(({ name }) => report.regions.some(({ cdf }) => (cdf[name]?.length ?? 0) > 0));
  if (metrics.length === 0) {
    return null;
  }
  return markup`<p class="note">Cumulative distributions: the fraction of samples (vertical) at or below a duration in milliseconds (horizontal; logarithmic for wide ranges).${floorNote(report)}</p>
<div class="charts">${metrics.map((metric) => distributionFigure(report, metric))}</div>`;
}

function floorNote({ failovers, regions, topology }: Report): string {
  return failovers.length > 0 || regions.every(({ replicationLagMs }) => replicationLagMs === null)
    ? ""
    : ` For remote regions, the dotted line is the lower bound: the one-way delay from ${placeOf(topology.primaryRegion)}.`;
}

function distributionFigure(report: Report, metric: RegionMetric): Markup {
  return markup`<figure id="${metric.name}">
<figcaption><strong>${capitalized(metric.heading)}</strong> ${metric.meaning}.</figcaption>
${CdfChart({
  description: `Distribution of ${metric.heading} per client region`,
  series: report.regions.map((row, i) => cdfSeries(report, row, { i, name: metric.name })),
})}
<ul class="legend">${report.regions.flatMap((row, i) => legendItem(report, row, { i, metric }))}</ul>
</figure>`;
}

function cdfSeries(
  report: Report,
  row: RegionRow,
  { i, name }: { readonly i: number; readonly name: string },
): CdfSeries {
  return {
    label: row.region,
    className: regionClass(coloredRegions(report), row.region),
    path: member(`regions[${i}].cdf`, name),
    points: row.cdf[name] ?? [],
    shape: "steps",
    floorMs: name === "replicationLagMs" || name === "shipLagMs" ? oneWayMs(report, row.region) : null,
  };
}

function legendItem(
  report: Report,
  row: RegionRow,
  { i, metric: { name } }: { readonly i: number; readonly metric: RegionMetric },
): readonly Markup[] {
  const distribution = distributionOf(row, name);
  if (!isMeasured(distribution)) {
    return [];
  }
  const path = `regions[${i}].${name}`;
  return [
    markup`<li class="${regionClass(coloredRegions(report), row.region)}"><span class="dot"></span>${placeOf(row.region)}: p50 ${duration(`${path}.p50`, distribution.p50)}, p99 ${duration(`${path}.p99`, distribution.p99)}</li>`,
  ];
}

/** Null without probes. */
export function visibilitySection(report: Report): Markup | null {
  const rows = report.regions.filter(({ visibility }) => visibility.some(({ measured }) => measured !== null));
  // A sampled run has no uncertainty for the points of this table.
  if (rows.length === 0 || report.uncertainty !== undefined) {
    return null;
  }
  return markup`<p class="note">The probability that an eventual read, issued t milliseconds after a write was acknowledged to its client, returns that write: measured by a probe client per region, and, dashed, predicted from the delays of the links alone.</p>
${CdfChart({
  description: "Probability that a write is visible after t, per client region, measured and predicted",
  series: report.regions.flatMap((row, i) => visibilitySeries(report, row, i)),
})}
<ul class="legend">${rows.map((row) => markup`<li class="${regionClass(coloredRegions(report), row.region)}"><span class="dot"></span>${placeOf(row.region)}</li>`)}</ul>
<details><summary>As a table</summary>
${ScrollArea({
  name: "Probability that a write is visible after t",
  children: markup`<table>
<thead><tr><th>Client region</th><th>after</th><th>measured</th><th>predicted</th></tr></thead>
<tbody>${report.regions.flatMap((row, i) => visibilityRows(row.visibility, { region: row.region, i }))}</tbody>
</table>`,
})}</details>`;
}

function visibilitySeries(report: Report, row: RegionRow, i: number): readonly CdfSeries[] {
  const color = regionClass(coloredRegions(report), row.region);
  const path = `regions[${i}].visibility`;
  const pointsOf = (which: "measured" | "predicted") =>
    row.visibility.flatMap((point) => {
      const share = point[which];
      return share === null ? [] : [[point.afterMs, share] as const];
    });
  const drawn = { path, shape: "lines" as const, floorMs: null };
  return [
    { ...drawn, label: `${row.region}, measured`, className: `${color} line-1`, points: pointsOf("measured") },
    { ...drawn, label: `${row.region}, predicted`, className: `${color} line-2`, points: pointsOf("predicted") },
  ];
}

function visibilityRows(
  visibility: Visibility,
  { region, i }: { readonly region: string; readonly i: number },
): readonly Markup[] {
  return visibility.map(({ afterMs, measured, predicted }, j) => {
    const path = `regions[${i}].visibility[${j}]`;
    return markup`<tr><th scope="row">${region}</th><td>${duration(`${path}.afterMs`, afterMs)}</td><td>${measured === null ? "–" : share(`${path}.measured`, measured)}</td><td>${share(`${path}.predicted`, predicted)}</td></tr>`;
  });
}

function share(path: string, value: number): Markup {
  return metricValue({ path, value, text: value.toFixed(3) });
}

/** Half the configured round trip between the primary region and another; null for the primary region itself, and where it moved. */
function oneWayMs(report: Report, region: string): number | null {
  if (report.failovers.length > 0) {
    return null;
  }
  const regionOf = new Map(
    report.topology.regions.flatMap((row) => row.datacenters.map(({ datacenter }) => [datacenter, row.region])),
  );
  const { primaryRegion } = report.topology;
  const link = report.links.find(
    ({ from, to }) => regionOf.get(from) === primaryRegion && regionOf.get(to) === region && region !== primaryRegion,
  );
  const rttMs = link === undefined ? null : rttMsOf(link);
  return rttMs === null ? null : rttMs / 2;
}

function capitalized(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}
