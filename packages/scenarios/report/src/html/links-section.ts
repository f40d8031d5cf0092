// The busiest links, and round trips measured against configured for every directed pair of datacenters.

import { formatBytes, formatPercent } from "@kvorum/base";
import { type Markup, markup, ScrollArea } from "@kvorum/drawing";
import { isLinkAsConfigured, linkToleranceText } from "../links.ts";
import type { LinkRow, Report } from "../report.ts";
import { metricValue } from "./metric.ts";

/** Datacenters whose matrix fits on a sheet of paper. */
const PLACES_ON_PAPER_MAX = 8;

const BUSIEST_LINKS_MAX = 8;

export function linksSection(report: Report): Markup | null {
  if (report.links.length === 0) {
    return null;
  }
  const places = [...new Set(report.links.flatMap(({ from, to }) => [from, to]))];
  return markup`${trafficTable(report.links)}
<p class="note">Round trips in ms through the real data path, from the datacenter on the left to the one above: the median before the load began, and below it what is configured. Tolerance: ${linkToleranceText(report.links)}.</p>
${ScrollArea({
  name: "Links between datacenters",
  children: markup`<table class="matrix ${places.length > PLACES_ON_PAPER_MAX ? "wide" : ""}">
<thead><tr><td></td>${places.map((place) => markup`<th>${place}</th>`)}</tr></thead>
<tbody>${places.map(
    (from) => markup`<tr><th scope="row">${from}</th>${places.map((to) => linkCell(report.links, from, to))}</tr>`,
  )}</tbody>
</table>`,
})}`;
}

function trafficTable(links: readonly LinkRow[]): Markup | null {
  const rows = links
    .flatMap(({ from, to, bytes = 0, bytesPerSecond = 0, utilizationPercent }, i) =>
      utilizationPercent === undefined
        ? []
        : { from, to, bytes, bytesPerSecond, utilizationPercent, path: `links[${i}]` },
    )
    .toSorted((a, b) => b.utilizationPercent - a.utilizationPercent)
    .slice(0, BUSIEST_LINKS_MAX)
    .map(
      ({ from, to, bytes, bytesPerSecond, utilizationPercent, path }) => markup`<tr><th scope="row">${from} → ${to}</th>
<td>${metricValue({ path: `${path}.utilizationPercent`, value: utilizationPercent, format: (it) => formatPercent(it, 100) })}</td>
<td>${metricValue({ path: `${path}.bytesPerSecond`, value: bytesPerSecond, format: (it) => `${formatBytes(it)}/s` })}</td>
<td>${metricValue({ path: `${path}.bytes`, value: bytes, format: formatBytes })}</td></tr>`,
    );
  return rows.length === 0
    ? null
    : ScrollArea({
        name: "Busiest links",
        children: markup`<table><thead><tr><th>busiest links</th><th>utilization</th><th>rate</th><th>sent</th></tr></thead><tbody>${rows}</tbody></table>`,
      });
}

function linkCell(links: readonly LinkRow[], from: string, to: string): Markup {
  const i = links.findIndex((link) => link.from === from && link.to === to);
  const link = links[i];
  if (link === undefined) {
    return markup`<td>·</td>`;
  }
  const { measuredRttMs, configuredRttMs } = link;
  const measured =
    measuredRttMs === null
      ? "nothing"
      : metricValue({ path: `links[${i}].measuredRttMs`, value: measuredRttMs, text: measuredRttMs.toFixed(1) });
  return markup`<td class="${isLinkAsConfigured(link) ? "" : "off"}">${measured}<br/><small>${metricValue({ path: `links[${i}].configuredRttMs`, value: configuredRttMs, text: configuredRttMs.toFixed(1) })}${link.isEstimated ? " derived" : ""}</small></td>`;
}
