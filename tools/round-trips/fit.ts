// Fits a round-trip time for every pair of places to measurements of some pairs.
//
// Packets follow cables, so the times between places are about the shortest paths in a sparse graph of routes. The fit finds the
// routes' times, and averages each path with the pair's own measurements. That removes most outliers of a single ping series, and
// predicts the pairs that no source has. Places are indexes into PLACES.
import { distanceKm, PLACES } from "../../packages/core/wan/src/region-places.ts";

/** One source's time between two different places. Invariant: a < b. */
export interface Measurement {
  readonly a: number;
  readonly b: number;
  readonly rttMs: number;
}

export type RoundTripsMs = (a: number, b: number) => number;

interface Route {
  readonly a: number;
  readonly b: number;
  readonly startLogMs: number;
  logMs: number;
  /** Adam's moving averages of the gradient and of its square. */
  mean: number;
  square: number;
}

interface Paths {
  readonly rttMs: RoundTripsMs;
  routesBetween(a: number, b: number): readonly Route[];
}

/** A cable without detours. A measurement within `slack` of it shows that there is a route. */
const STRAIGHT = { baseMs: 2, msPerKm: 0.0135, slack: 1.15 };
/** Light in fibre. */
const MS_PER_KM_MIN = 0.0102;
/** A typical cable, for a place without measurements. Beyond `directKm`, such a place is reached through one of its `neighbours`. */
const TYPICAL = { baseMs: 4, msPerKm: 0.0151, directKm: 1_000, neighbours: 3 };
/** A measured place has routes to this many of the nearest ones. */
const NEIGHBOUR_ROUTES = 4;
const STEPS = 250;
const LEARNING_RATE = 0.02;
/** A relative error counts quadratically up to this and linearly beyond, so that an outlier pulls no harder than others (Huber loss). */
const HUBER_ERROR = 0.05;
/** Keeps a route that few paths use near its starting time. */
const REGULARIZATION = 0.3;

const INDEXES = [...PLACES.keys()];
const DISTANCES_KM = PLACES.map((a) => PLACES.map((b) => distanceKm(a, b)));

export function fitRoundTrips(measurements: readonly Measurement[]): RoundTripsMs {
  const byPair = Map.groupBy(measurements, ({ a, b }) => cellOf(a, b));
  const measuredMs = (a: number, b: number): readonly number[] =>
    (byPair.get(cellOf(Math.min(a, b), Math.max(a, b))) ?? []).map(({ rttMs }) => rttMs);
  const measured = [...new Set(measurements.flatMap(({ a, b }) => [a, b]))].sort((a, b) => a - b);
  const routes = routesAmong(measured, measuredMs);
  for (let step = 1; step <= STEPS; step++) {
    adjustRoutes(routes, measurements, step);
  }
  const paths = shortestPaths(routes);
  const betweenMeasured: RoundTripsMs = (a, b) =>
    Math.sqrt(paths.rttMs(a, b) * percentile([...measuredMs(a, b), paths.rttMs(a, b)], 50));
  const gatewaysOf = (place: number): readonly number[] =>
    measured.includes(place) ? [place] : nearest(place, measured, TYPICAL.neighbours);
  return (a, b) => {
    if (measured.includes(a) && measured.includes(b)) {
      return betweenMeasured(a, b);
    }
    const through = (x: number, y: number): number =>
      TYPICAL.msPerKm * (kmBetween(a, x) + kmBetween(y, b)) + (x === y ? TYPICAL.baseMs : betweenMeasured(x, y));
    return kmBetween(a, b) < TYPICAL.directKm
      ? through(a, a)
      : Math.min(...gatewaysOf(a).flatMap((x) => gatewaysOf(b).map((y) => through(x, y))));
  };
}

/** Interpolates between the two nearest values. */
export function percentile(values: readonly number[], percent: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  const rank = ((sorted.length - 1) * percent) / 100;
  const [low = Number.NaN, high = low] = sorted.slice(Math.floor(rank));
  return low + (high - low) * (rank % 1);
}

function routesAmong(places: readonly number[], measuredMs: (a: number, b: number) => readonly number[]): Route[] {
  const isNear = (a: number, b: number): boolean => nearest(a, places, NEIGHBOUR_ROUTES).includes(b);
  const pairs = places.flatMap((a) => places.filter((b) => a < b).map((b) => [a, b] as const));
  return pairs.flatMap(([a, b]) => {
    const straightMs = STRAIGHT.baseMs + STRAIGHT.msPerKm * kmBetween(a, b);
    const fastestMs = Math.min(...measuredMs(a, b));
    const isStraight = fastestMs < STRAIGHT.slack * straightMs;
    const logMs = Math.log(isStraight ? Math.max(fastestMs, leastMs(a, b)) : straightMs);
    return isStraight || isNear(a, b) || isNear(b, a) ? { a, b, startLogMs: logMs, logMs, mean: 0, square: 0 } : [];
  });
}

/** One step of Adam (Kingma and Ba, 2015) on the logarithms of the routes' times. */
function adjustRoutes(routes: readonly Route[], measurements: readonly Measurement[], step: number): void {
  const paths = shortestPaths(routes);
  const pulls = new Map<Route, number>();
  for (const { a, b, rttMs } of measurements) {
    const pathMs = paths.rttMs(a, b);
    const pull = Math.max(-1, Math.min(1, Math.log(pathMs / rttMs) / HUBER_ERROR)) / pathMs;
    for (const route of paths.routesBetween(a, b)) {
      pulls.set(route, (pulls.get(route) ?? 0) + pull);
    }
  }
  for (const route of routes) {
    const gradient =
      (pulls.get(route) ?? 0) * Math.exp(route.logMs) + REGULARIZATION * (route.logMs - route.startLogMs);
    route.mean = 0.9 * route.mean + 0.1 * gradient;
    route.square = 0.99 * route.square + 0.01 * gradient ** 2;
    const direction = route.mean / (1 - 0.9 ** step) / (Math.sqrt(route.square / (1 - 0.99 ** step)) + 1e-6);
    const logMs = route.logMs - LEARNING_RATE * (1 - step / STEPS) * direction;
    route.logMs = Math.max(logMs, Math.log(leastMs(route.a, route.b)));
  }
}

/** Floyd–Warshall. A time is infinite if no routes connect its places. */
function shortestPaths(routes: readonly Route[]): Paths {
  const timesMs = new Float64Array(PLACES.length ** 2).fill(Infinity);
  const firstRoutes: (Route | undefined)[] = Array.from(timesMs, () => undefined);
  const rttMs: RoundTripsMs = (a, b) => timesMs[cellOf(a, b)] ?? Infinity;
  for (const route of routes) {
    for (const cell of [cellOf(route.a, route.b), cellOf(route.b, route.a)]) {
      timesMs[cell] = Math.exp(route.logMs);
      firstRoutes[cell] = route;
    }
  }
  for (const via of INDEXES) {
    for (const a of INDEXES) {
      for (const b of INDEXES) {
        if (a !== b && rttMs(a, via) + rttMs(via, b) < rttMs(a, b)) {
          timesMs[cellOf(a, b)] = rttMs(a, via) + rttMs(via, b);
          firstRoutes[cellOf(a, b)] = firstRoutes[cellOf(a, via)];
        }
      }
    }
  }
  const routesBetween = (a: number, b: number): readonly Route[] => {
    const first = firstRoutes[cellOf(a, b)];
    return first === undefined ? [] : [first, ...routesBetween(first.a === a ? first.b : first.a, b)];
  };
  return { rttMs, routesBetween };
}

function nearest(place: number, among: readonly number[], count: number): readonly number[] {
  return among
    .filter((other) => other !== place)
    .sort((a, b) => kmBetween(place, a) - kmBetween(place, b))
    .slice(0, count);
}

function leastMs(a: number, b: number): number {
  return Math.max(1, MS_PER_KM_MIN * kmBetween(a, b));
}

function kmBetween(a: number, b: number): number {
  return DISTANCES_KM[a]?.[b] ?? Number.NaN;
}

function cellOf(a: number, b: number): number {
  return a * PLACES.length + b;
}
