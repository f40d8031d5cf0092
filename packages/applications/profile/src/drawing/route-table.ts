// Routes by region: the median duration of each, with a bar on a common scale.

import { formatCount, formatMs } from "@kvorum/base";
import { type Markup, markup, type RegionColors, RegionLabel, regionClass } from "@kvorum/drawing";
import type { Profile, RouteEstimate, RouteSummary } from "../profile.ts";

export interface RouteTableOptions extends RegionColors {
  readonly profile: Pick<Profile, "routes" | "estimates" | "regions">;
  /** Lets an interactive page turn a route into a button. */
  readonly renderRoute?: (route: string) => Markup;
}

/** The slowest route first. */
export function RouteTable({
  profile: { routes, estimates, regions },
  colors,
  renderRoute,
}: RouteTableOptions): Markup {
  const sorted = routes.toSorted((a, b) => b.durationMs.p50 - a.durationMs.p50);
  const scaleMs = Math.max(1, sorted[0]?.durationMs.p50 ?? 0);
  const rows = [...Map.groupBy(sorted, ({ route }) => route)].map(([route, summaries]) => {
    const cells = regions.map((region) => {
      const summary = summaries.find((one) => one.region === region);
      return summary === undefined
        ? estimateCell(estimates.find((one) => one.route === route && one.region === region))
        : cell(summary, scaleMs, regionClass(colors, region));
    });
    return markup`<tr>
<th scope="row">${renderRoute?.(route) ?? route}</th>
<td>${summaries.reduce((sum, { requests }) => sum + requests, 0)}</td>
<td>${Math.max(...summaries.map(({ roundTripsMax }) => roundTripsMax))}</td>
${cells}
</tr>`;
  });
  return markup`<table class="route-table">
<thead><tr>
<th scope="col">Route</th>
<th scope="col">Count</th>
<th scope="col" title="Most sequential round trips to the primary region in one request">Round trips</th>
${regions.map((region) => markup`<th scope="col">${RegionLabel({ colors, region })}</th>`)}
</tr></thead>
<tbody>${rows}</tbody>
</table>`;
}

function estimateCell(estimate: RouteEstimate | undefined): Markup {
  return estimate === undefined
    ? markup`<td class="muted">–</td>`
    : markup`<td class="muted" title="Estimated from the requests of other regions; ${formatMs(estimate.kvMs)} in KV">est. ${formatMs(estimate.durationMs)}</td>`;
}

function cell(
  { durationMs: { p50, p99, max }, kvMs, requests, staleReads }: RouteSummary,
  scaleMs: number,
  color: string,
): Markup {
  const details = `${formatCount(requests, "request")}, ${formatMs(kvMs)} in KV, p99 ${formatMs(p99)}, max ${formatMs(max)}`;
  return markup`<td title=${details}>
${staleReads === 0 ? null : markup`<span class="tag danger">${staleReads} stale</span> `}${formatMs(p50)}
<span class="route-bar ${color}" style="--share:${(p50 / scaleMs).toFixed(3)}"></span>
</td>`;
}
