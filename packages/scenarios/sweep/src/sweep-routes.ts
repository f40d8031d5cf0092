// The routes of a sweep as a table: a row per point, and a column per route.
import { formatNumber } from "@kvorum/base";
import type { Scenario } from "@kvorum/scenario";
import type { Sweep } from "./sweep.ts";
import { findMetric, isUnboundedAt, type SweepPoint } from "./sweep-point.ts";
import { type SweepColumn, sweepColumns } from "./sweep-table.ts";

export const ROUTES_NOTE = "Each route's p50 (p99) in ms, in the region where it is slowest.";

const MEDIAN = " routeMs.p50";

export function sweptRoutesOf(
  { expectations }: Pick<Scenario, "expectations">,
  points: readonly SweepPoint[],
): Pick<Sweep, "routes"> {
  const measured = points
    .flatMap(({ metrics, unbounded }) => [...metrics, ...unbounded.map((it) => ({ ...it, mean: Number.MAX_VALUE }))])
    .filter(({ name }) => name.endsWith(MEDIAN))
    .sort((a, b) => b.mean - a.mean)
    .map(({ name }) => name.slice(0, -MEDIAN.length));
  const named = expectations.flatMap((it) => ("route" in it && measured.includes(it.route) ? it.route : []));
  return measured.length === 0 ? {} : { routes: [...new Set([...named, ...measured])] };
}

/** The settings, and then the first routes. Empty without routes. */
export function routeColumns(sweep: Sweep, routesMax: number): readonly SweepColumn[] {
  const columns = (sweep.routes ?? []).slice(0, routesMax).map(
    (route): SweepColumn => ({
      heading: route,
      unit: "",
      align: "right",
      cell: (point) => latencyText(point, route),
    }),
  );
  return columns.length === 0 ? [] : [...sweepColumns(sweep).slice(0, sweep.settings.length), ...columns];
}

function latencyText(point: SweepPoint, route: string): string {
  const [p50, p99] = ["p50", "p99"].map((percentile) => {
    const name = `${route} routeMs.${percentile}`;
    const metric = findMetric(point, name);
    return isUnboundedAt(point, name) ? "failed" : metric && formatNumber(metric.mean);
  });
  return p50 === undefined ? "–" : `${p50} (${p99})`;
}
