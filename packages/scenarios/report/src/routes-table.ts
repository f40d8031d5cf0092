// A run's routes as a table: a row per route, and a column per region.
import { formatCount, formatNumber } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import { isAmongFailures, legendOf, marksOf } from "./caveats.ts";
import { NOT_MEASURED } from "./cells.ts";
import { ROUTE_NAME_LENGTH_MAX, ROUTES_SHOWN_MAX } from "./limits.ts";
import { comparedPhasesOf } from "./medians.ts";
import type { Report } from "./report.ts";
import { findResult, type Result } from "./results.ts";
import { failedIn, requestsIn } from "./route-metrics.ts";
import { READ_LEVELS, type RouteMetrics } from "./route-schema.ts";

interface RoutesTable {
  readonly head: readonly string[];
  /** The number of leading columns that are labels: the route, and the phase if the run has several. */
  readonly labels: number;
  readonly rows: readonly (readonly string[])[];
  readonly note: string;
}

/** Null without routes. @param options.isComplete false keeps to one screen: the routes that failed most, then the most frequent */
export function routesTable(report: Report, { isComplete }: { readonly isComplete: boolean }): RoutesTable | null {
  const { routes = [] } = report;
  if (routes.length === 0) {
    return null;
  }
  const byRoute = [...Map.groupBy(routes, ({ name }) => name)];
  const omitted = byRoute
    .toSorted(([, a], [, b]) => failedIn(b) - failedIn(a) || requestsIn(b) - requestsIn(a))
    .slice(isComplete ? Infinity : ROUTES_SHOWN_MAX);
  const regions = regionsOf(report);
  const phases = comparedPhasesOf(report);
  const lines = byRoute
    .filter((it) => !omitted.includes(it))
    .flatMap(([subject]) =>
      (phases.length > 0 ? phases : [{ name: "", routes }]).flatMap(({ name: phase, routes: all = [] }) => {
        const rows = all.filter(({ name }) => name === subject);
        const results = regions.map((region) =>
          ["routeMs.p50", "routeMs.p99"].flatMap((name) => findResult(report, name, { region, phase, subject }) ?? []),
        );
        const labels = [shortened(subject), ...(phases.length > 0 ? [phase] : [])];
        return requestsIn(rows) === 0
          ? []
          : { cells: [...labels, ...results.map(latencyText), ...totalsOf(rows)], results };
      }),
    );
  const labels = ["p50 (p99)", ...(phases.length > 0 ? ["phase"] : [])];
  const legend = legendOf(lines.flatMap(({ results }) => results.flat()));
  const notes = [
    `Times are in ms, and round trips are sequential calls to the primary region${legend && `; ${legend}`}.`,
    ...(omitted.length === 0 ? [] : [`The details have ${formatCount(omitted.length, "more route")}.`]),
  ];
  return {
    head: [...labels, ...headingsOf(regions), "round trips", "weakest read", "failed"],
    labels: labels.length,
    rows: lines.map(({ cells }) => cells),
    note: notes.join(" "),
  };
}

/** Those with a request, in the order of the report's other tables. */
function regionsOf({ regions, routes = [] }: Report): readonly string[] {
  const served = routes.map(({ region }) => region);
  return [...new Set([...regions.map(({ region }) => region), ...served])].filter((it) => served.includes(it));
}

/** Regions of two clouds may be in one place. */
function headingsOf(regions: readonly string[]): readonly string[] {
  const places = regions.map(placeOf);
  return new Set(places).size === regions.length ? places : regions;
}

function shortened(name: string): string {
  const half = ROUTE_NAME_LENGTH_MAX / 2;
  return name.length <= ROUTE_NAME_LENGTH_MAX ? name : `${name.slice(0, half)}…${name.slice(1 - half)}`;
}

function latencyText(results: readonly Result[]): string {
  const [p50, p99] = results.map((it) => `${isAmongFailures(it) ? "" : formatNumber(it.value)}${marksOf(it)}`);
  return p50 === undefined ? NOT_MEASURED : `${p50} (${p99})`;
}

/** Over all regions. The round trips are the highest of their medians. */
function totalsOf(rows: readonly RouteMetrics[]): readonly string[] {
  const trips = rows.flatMap(({ roundTrips }) => roundTrips ?? []);
  const usual = Math.max(...trips.map(({ p50 }) => p50));
  const most = Math.max(...trips.map(({ max }) => max));
  return [
    trips.length === 0 ? NOT_MEASURED : `${usual}${most > usual ? ` (max ${most})` : ""}`,
    READ_LEVELS.find((level) => rows.some(({ weakestRead }) => weakestRead === level)) ?? NOT_MEASURED,
    failedIn(rows).toLocaleString("en-US"),
  ];
}
