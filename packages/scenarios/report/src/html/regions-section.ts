// Every percentile of every metric, by region: for the whole run, and for each phase.

import { formatMs } from "@kvorum/base";
import { type Markup, markup, regionClass, ScrollArea } from "@kvorum/drawing";
import { legendOf } from "../caveats.ts";
import { markedText, NOT_MEASURED, resultText } from "../cells.ts";
import { hasLostWrites } from "../episodes.ts";
import { PERCENTILES } from "../metrics.ts";
import { isMeasured, REGION_METRICS } from "../region-metrics.ts";
import type { RegionMetrics } from "../region-schema.ts";
import type { Report } from "../report.ts";
import { findResult, type Result } from "../results.ts";
import { regionSentence, schedulingLine, troublesOf } from "../summary.ts";
import { coloredRegions } from "./colored-regions.ts";
import { count, metricValue, moment } from "./metric.ts";

export function regionsSection(report: Report): Markup {
  const { regions, quorumMs } = report;
  const notes = [
    schedulingLine(report),
    ...regions.map((row) => regionSentence(row, report)),
    ...regions.flatMap((row) => troublesOf(row).map((trouble) => `${row.region}: ${trouble}.`)),
  ];
  const quorum = markup`<tbody><tr><th scope="row">leaders</th><th scope="row" class="metric">append until durable on two</th><td data-label="samples">${count("quorumMs.count", quorumMs.count)}</td>${PERCENTILES.map(
    (it) =>
      markup`<td data-label=${labelOf(it)}>${quorumMs[it] === undefined ? NOT_MEASURED : metricValue({ path: `quorumMs.${it}`, value: quorumMs[it], format: formatMs })}</td>`,
  )}</tr></tbody>`;
  return markup`<p class="note">Of the whole run. Workloads are open-loop: latency counts from an operation's scheduled start. A script's own calls count from when it makes them. Each metric is defined next to its <a href="#distributions">distribution</a>.</p>
${metricsTable(report, { name: "Metrics of the run", rows: regions, path: "regions", phase: "" }, isMeasured(quorumMs) ? quorum : null)}
${notes.flatMap((note) => (note === "" ? [] : markup`<p class="note">${note}</p>`))}`;
}

/** Null for a single phase, whose metrics are those of the run. */
export function phasesSection(report: Report): Markup | null {
  if (report.phases.filter(({ recorded }) => recorded).length < 2) {
    return null;
  }
  const tables = report.phases.map(({ name, fromMs, toMs, recorded, regions }, i) => {
    const title = markup`<h3>${name} <small>${moment(`phases[${i}].fromMs`, fromMs)} to ${moment(`phases[${i}].toMs`, toMs)}${recorded ? "" : ", not recorded"}</small></h3>`;
    const table = {
      name: `Metrics of phase ${i + 1}, ${name}`,
      rows: regions,
      path: `phases[${i}].regions`,
      phase: name,
    };
    return markup`<div class="phase">${title}${recorded ? metricsTable(report, table, null) : null}</div>`;
  });
  return markup`<p class="note">Lag counts in the phase of the commit, and a stale read in the phase of the read.</p>${tables}`;
}

interface MetricsTable {
  /** Unique on the page. */
  readonly name: string;
  readonly rows: readonly RegionMetrics[];
  /** The path of the array of rows in report.json. */
  readonly path: string;
  readonly phase: string;
}

/** A row per region and metric, so that the table's width does not grow with the run. */
function metricsTable(report: Report, { name, rows, path, phase }: MetricsTable, footer: Markup | null): Markup {
  const shown: Result[] = [];
  const bodies = rows.map(({ region, staleReads, operations }, i) => {
    const find = (metric: string): Result | undefined => findResult(report, metric, { region, phase });
    const at = `${path}[${i}]`;
    const distributions = REGION_METRICS.flatMap(({ name: metric, heading: own, endsAt }) => {
      const heading = endsAt !== null && report.failovers.some(hasLostWrites) ? `${own}, without lost writes` : own;
      const results = PERCENTILES.flatMap((it) => find(`${metric}.${it}`) ?? []);
      shown.push(...results);
      const cells = PERCENTILES.map((percentile) => {
        const it = find(`${metric}.${percentile}`);
        return markup`<td data-label=${labelOf(percentile)}>${it === undefined ? NOT_MEASURED : metricValue({ path: `${at}.${it.name}`, value: it.value, text: markedText(it) })}</td>`;
      });
      const samples = count(`${at}.${metric}.count`, find(`${metric}.count`)?.value ?? 0);
      return results.length === 0 ? [] : { heading, cells: markup`<td data-label="samples">${samples}</td>${cells}` };
    });
    const shares = [
      {
        heading: "stale reads",
        metric: "staleReads.percent",
        text: markup`${count(`${at}.staleReads.stale`, staleReads.stale)} of ${count(`${at}.staleReads.reads`, staleReads.reads)} eventual reads`,
      },
      {
        heading: "failed operations",
        metric: "operations.failedPercent",
        text: markup`${count(`${at}.operations.failed`, operations.failed)} failed, ${count(`${at}.operations.succeeded`, operations.succeeded)} succeeded`,
      },
    ].flatMap(({ heading, metric, text }) =>
      find(metric) === undefined
        ? []
        : { heading, cells: markup`<td colspan="8">${resultText(find(metric))}: ${text}</td>` },
    );
    return markup`<tbody class="${regionClass(coloredRegions(report), region)}">${[...distributions, ...shares].map(
      ({ heading, cells }, row, all) =>
        markup`<tr>${row === 0 ? markup`<th scope="rowgroup" rowspan=${all.length}><span class="dot"></span>${region}</th>` : null}<th scope="row" class="metric">${heading}</th>${cells}</tr>`,
    )}</tbody>`;
  });
  const legend = legendOf(shown);
  return markup`${ScrollArea({
    name,
    children: markup`<table class="regions">
<thead><tr><th>Region</th><th class="metric">metric</th><th>samples</th>${PERCENTILES.map((it) => markup`<th>${labelOf(it)}</th>`)}</tr></thead>
${bodies}${footer}
</table>`,
  })}${legend === "" ? null : markup`<p class="note">${legend}</p>`}`;
}

/** Heads its column, and on a phone each of its cells. */
function labelOf(percentile: (typeof PERCENTILES)[number]): string {
  return percentile === "p999" ? "p99.9" : percentile;
}
