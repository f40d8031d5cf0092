// The scalar metrics of a route, in one region or in several together.
import { sumOf } from "@kvorum/base";
import { type CheckedTable, number, percent } from "./metric-row.ts";
import { FUNCTION_COUNT } from "./metric-traits.ts";
import type { RouteMetrics } from "./route-schema.ts";
import { exactly, largest } from "./uncertainty.ts";

export const ROUTE_COUNTS = {
  "route.failed": {
    ...FUNCTION_COUNT,
    ...number((rows) => (requestsIn(rows) === 0 ? null : exactly(failedIn(rows)))),
  },
  "route.failedPercent": {
    ...FUNCTION_COUNT,
    ...percent((rows) => (requestsIn(rows) === 0 ? null : exactly((100 * failedIn(rows)) / requestsIn(rows)))),
  },
  "route.roundTrips": {
    ...FUNCTION_COUNT,
    ...number((rows) => largest(rows.map(({ roundTrips }) => roundTrips && exactly(roundTrips.max)))),
  },
} satisfies CheckedTable<readonly RouteMetrics[]>;

export function requestsIn(rows: readonly RouteMetrics[]): number {
  return sumOf(rows, ({ routeMs, failed }) => routeMs.count + failed);
}

export function failedIn(rows: readonly RouteMetrics[]): number {
  return sumOf(rows, ({ failed }) => failed);
}
