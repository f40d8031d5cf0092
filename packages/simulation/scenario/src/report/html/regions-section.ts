// Every metric, by region.

import { type Markup, markup, regionClass, ScrollArea } from "@kvorum/drawing";
import type { Distribution } from "@kvorum/measurements";
import { legendOf, PERCENTILES, type Percentile, percentileText } from "../caveats.ts";
import { stalePercentText } from "../cells.ts";
import {
  columnsFor,
  distributionOf,
  isMeasured,
  REGION_METRICS,
  type RegionMetric,
  sampleCountOf,
} from "../metrics.ts";
import type { RegionMetrics, RegionRow } from "../region-schema.ts";
import type { Report } from "../report.ts";
import { troublesOf } from "../summary.ts";
import { coloredRegions } from "./colored-regions.ts";
import { count, metricValue } from "./metric.ts";

export function regionsSection(report: Report): Markup {
  return markup`<p class="note">Milliseconds: p50 and, grey, p99. Load is open-loop: latency counts from an operation's scheduled start. Each metric is defined next to its <a href="#distributions">distribution</a>.</p>
${metricsTable(report, { name: "Metrics of the run", rows: report.regions, path: "regions" })}
${report.regions.flatMap(problemNotes)}
<details><summary>Every percentile</summary>
${percentilesTable(report)}
</details>`;
}

interface MetricsTable {
  /** Unique on the page. */
  readonly name: string;
  readonly rows: readonly RegionMetrics[];
  /** The path of the array of rows in report.json. */
  readonly path: string;
}

/** Metric columns that fit on a printed page. */
const COLUMNS_ON_PAPER_MAX = 4;

/**
 * p50 and p99 of each measured metric, and the stale-read rate, with a row per client region. Rows become lists on a
 * narrow screen, and in print if there are many columns (style.ts). Detail metrics appear only in the full percentile
 * table.
 */
export function metricsTable(report: Report, { name, rows, path }: MetricsTable): Markup {
  const columns = columnsFor(rows);
  const width = columns.length > COLUMNS_ON_PAPER_MAX ? "wide" : "";
  const legend = legendOf(rows);
  const table = ScrollArea({
    name,
    children: markup`<table class="regions ${width}">
<thead><tr><td class="group"></td>${columns.map(({ heading }) => markup`<th class="group" colspan="2">${heading}</th>`)}<th class="group">stale</th><th class="group">operations</th></tr>
<tr><th>Client region</th>${columns.map(() => markup`<th>p50</th><th>p99</th>`)}<th>of eventual reads</th><th>failed of all</th></tr></thead>
<tbody>${rows.map(
      (row, i) =>
        markup`<tr class="${regionClass(coloredRegions(report), row.region)}"><th scope="row"><span class="dot"></span>${row.region}</th>${columns.map((metric) => percentileCells(row, metric, `${path}[${i}]`))}${staleCell(row, `${path}[${i}].staleReads`)}${operationsCell(row, `${path}[${i}].operations`)}</tr>`,
    )}</tbody>
</table>`,
  });
  return markup`${table}${legend === "" ? null : markup`<p class="note">${legend}</p>`}`;
}

/** p50 and p99 as two table cells, with labels for narrow screens; dashes if nothing was measured. */
function percentileCells(row: RegionMetrics, { name, heading }: RegionMetric, path: string): Markup {
  const distribution = distributionOf(row, name);
  if (distribution === null || sampleCountOf(row, name) === 0) {
    return markup`<td class="p50 none">–</td><td class="p99 none"></td>`;
  }
  const [p50 = null, p99 = null] = (["p50", "p99"] as const).map((it) =>
    metricValue({ path: `${path}.${name}.${it}`, value: distribution[it], text: percentileText(row, name, it) }),
  );
  return markup`<td class="p50" data-label="${heading}">${p50}</td><td class="p99">${p99}</td>`;
}

function staleCell(row: RegionMetrics, path: string): Markup {
  const { reads, stale } = row.staleReads;
  return reads === 0
    ? markup`<td class="none">–</td>`
    : markup`<td data-label="stale"><span class="cell">${stalePercentText(row)} (${count(`${path}.stale`, stale)} of ${count(`${path}.reads`, reads)})</span></td>`;
}

function operationsCell({ operations: { succeeded, failed } }: RegionMetrics, path: string): Markup {
  return markup`<td data-label="operations failed" class="${failed > 0 ? "off" : ""}"><span class="cell">${count(`${path}.failed`, failed)} of ${(succeeded + failed).toLocaleString("en-US")}</span></td>`;
}

function problemNotes(row: RegionRow): readonly Markup[] {
  return troublesOf(row).map((trouble) => markup`<p class="note">${row.region}: ${trouble}.</p>`);
}

function percentilesTable({ regions, quorumMs }: Report): Markup {
  const rows = regions.flatMap((row, i) =>
    REGION_METRICS.flatMap(({ name, heading }) => {
      const distribution = distributionOf(row, name);
      return isMeasured(distribution)
        ? [
            percentilesRow(`${row.region}: ${heading}`, `regions[${i}].${name}`, distribution, (it) =>
              percentileText(row, name, it),
            ),
          ]
        : [];
    }),
  );
  const quorum = isMeasured(quorumMs)
    ? percentilesRow("leaders: append until durable on two", "quorumMs", quorumMs)
    : null;
  return markup`<p class="note">Milliseconds. ${legendOf(regions, PERCENTILES)}</p>
${ScrollArea({
  name: "Every percentile",
  children: markup`<table>
<thead><tr><th>Metric</th><th>samples</th><th>min</th><th>p50</th><th>p90</th><th>p99</th><th>p99.9</th><th>max</th></tr></thead>
<tbody>${rows}${quorum}</tbody>
</table>`,
})}`;
}

function percentilesRow(
  title: string,
  path: string,
  distribution: Distribution,
  textOf?: (percentile: Percentile) => string,
): Markup {
  return markup`<tr><th scope="row">${title}</th><td>${count(`${path}.count`, distribution.count)}</td>${PERCENTILES.map(
    (name) =>
      markup`<td>${metricValue({ path: `${path}.${name}`, value: distribution[name], ...(textOf && { text: textOf(name) }) })}</td>`,
  )}</tr>`;
}
