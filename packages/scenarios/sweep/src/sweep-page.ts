// sweep.html: findings, pictures and the table in one file that runs no script and loads nothing.

import { formatCount } from "@kvorum/base";
import { DRAWING_STYLE, type Markup, markup, ScrollArea, STATIC_PAGE_POLICY } from "@kvorum/drawing";
import { REPORT_STYLE } from "@kvorum/report";
import { Fragment, h } from "preact";
import { renderToString } from "preact-render-to-string";
import { findingsOf, isPlacement, type Sweep } from "./sweep.ts";
import { sweepCharts } from "./sweep-charts.ts";
import { ROUTES_NOTE, routeColumns } from "./sweep-routes.ts";
import { type SweepColumn, sweepColumns } from "./sweep-table.ts";

const SWEEP_STYLE = `
.finding { max-width: 52rem; margin-bottom: 0.4rem; color: var(--soft); }
.finding:first-child { color: var(--ink); font-size: 1.15rem; font-weight: 600; }
@media (min-width: 56rem) { figcaption { min-height: 2lh; } }
.left { text-align: left; }
tr.failing td { background: var(--bad-wash); color: var(--bad); }
.charts .ranking { grid-column: 1 / -1; }
.ranking :is(th, td) { text-align: left; }
.ranking small { display: block; color: var(--soft); font-weight: 400; }
.ranking td { width: 20%; min-width: 11rem; }
.ranking td.narrow { width: auto; min-width: 0; }
.ranking td.wide { width: 55%; white-space: normal; }
.ranking .map { max-width: 52rem; }
.meter { display: inline-block; width: calc(var(--share) * (100% - 8.5rem)); height: 0.85rem; margin-right: 0.5rem; vertical-align: -0.1rem; border-radius: 0 0.2rem 0.2rem 0; background: var(--series); print-color-adjust: exact; }
ul.note { margin-top: 1rem; padding-left: 1.2rem; }`;

export function renderSweepPage(sweep: Sweep): string {
  const { title, settings, seeds, points, mode, command } = sweep;
  const css = `${DRAWING_STYLE}${REPORT_STYLE}${SWEEP_STYLE}`;
  const style = h(Fragment, null, h("style", { dangerouslySetInnerHTML: { __html: css } }));
  const facts = [
    settings.map(({ path }) => path).join(" × "),
    formatCount(points.length, "point"),
    seeds.length > 1 ? `means of ${seeds.length} seeds with 95% confidence intervals` : "one seed",
    mode === "live" ? "on processes" : "on virtual time",
  ];
  return `<!doctype html>${renderToString(markup`<html lang="en">
<head>
<meta charset="utf-8"/>
<meta http-equiv="Content-Security-Policy" content=${STATIC_PAGE_POLICY}/>
<meta name="viewport" content="width=device-width, initial-scale=1"/>
<title>${title} · kvorum sweep</title>
${style}
</head>
<body><main>
<header><p class="eyebrow">kvorum sweep</p><h1>${title}</h1><p class="facts">${facts.join(" · ")}</p></header>
<div>${findingsOf(sweep).map((finding) => markup`<p class="finding">${finding}</p>`)}</div>
<div class="charts">${sweepCharts(sweep)}</div>
<section><h2>Points</h2>${ScrollArea({ name: "Points", children: table(sweep, sweepColumns(sweep)) })}
<ul class="note">${sweepColumns(sweep).flatMap(({ heading, meaning }) => (meaning === undefined ? [] : markup`<li>${heading}: ${meaning}</li>`))}
<li>saturated: a link, a CPU or a disk was full, so the results depend on the length of the overload</li></ul>
</section>
${routesSection(sweep)}
<section><h2>Reproduce this sweep</h2><pre>${command}</pre></section>
</main></body>
</html>`)}\n`;
}

function routesSection(sweep: Sweep): Markup | null {
  const columns = routeColumns(sweep, Infinity);
  return columns.length === 0
    ? null
    : markup`<section><h2>Routes</h2>${ScrollArea({ name: "Routes", children: table(sweep, columns) })}<p class="note">${ROUTES_NOTE}</p></section>`;
}

function table(sweep: Sweep, columns: readonly SweepColumn[]): Markup {
  const head = columns.map(({ heading, unit, align }) => markup`<th class=${align}>${heading}<br/>${unit}</th>`);
  const rows = sweep.points.map(
    (point, row) =>
      markup`<tr class=${point.saturated || (!point.ok && !isPlacement(sweep)) ? "failing" : null}>${columns.map(({ cell, align }) => markup`<td class=${align}>${cell(point, row)}</td>`)}</tr>`,
  );
  return markup`<table><thead><tr>${head}</tr></thead><tbody>${rows}</tbody></table>`;
}
