// The tool that fits the built-in round trips, on a network whose true times are known.
import { expect, test } from "vitest";
import { distanceKm, PLACES } from "../../../packages/core/wan/src/region-places.ts";
import { fitRoundTrips } from "../../../tools/round-trips/fit.ts";

/** One cable passes through these places in turn, so Stockholm reaches Seoul by a detour of twice the distance. */
const CABLE = ["Stockholm", "Frankfurt", "Marseille", "Dubai", "Mumbai", "Singapore", "Hong Kong", "Seoul"].map(
  (name) => PLACES.findIndex((place) => place.name === name),
);
const hopsMs = CABLE.slice(1).map(
  (to, i) => 0.014 * distanceKm(PLACES[Number(CABLE[i])] as never, PLACES[to] as never),
);
const trueMs = (from: number, to: number) => hopsMs.slice(from, to).reduce((sum, ms) => sum + ms, 0);

test("round-trip fit: predicts a detour that no source has, and discounts an outlier", () => {
  const pairs = CABLE.flatMap((_, to) => CABLE.slice(0, to).map((_, from) => [from, to] as const));
  const measurements = pairs
    .filter(([from, to]) => !(from === 0 && to === 7))
    .map(([from, to]) => {
      const [a = 0, b = 0] = [Number(CABLE[from]), Number(CABLE[to])].sort((x, y) => x - y);
      return { a, b, rttMs: trueMs(from, to) * (from === 1 && to === 5 ? 2 : 1) };
    });
  const fittedMs = fitRoundTrips(measurements);
  const errorOf = (from: number, to: number) => fittedMs(Number(CABLE[from]), Number(CABLE[to])) / trueMs(from, to) - 1;
  expect(Math.abs(errorOf(0, 7))).toBeLessThan(0.1);
  expect(errorOf(1, 5)).toBeLessThan(0.3);
});
