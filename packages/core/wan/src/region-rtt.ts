// The default latency matrix: measured round-trip times between 13 places, and estimates from distance for all others.
//
// region-rtt.json holds 78 links: the median, over provider pairs in the same metro area, of the average RTT in
// Skyplane's ping grid (NSDI'23, Apache-2.0, 2022-04). The data is from one day, and route changes shift RTTs by tens
// of ms. A topology may override any value.
import { parseRegion, type Region } from "@kvorum/base";
import { distanceKm, findCloud, findRegionPlace, placeOf } from "./region-places.ts";
import table from "./region-rtt.json" with { type: "json" };

const RTT_MS = new Map(table.links.map((link) => [pairKey(placeOf(link.a), placeOf(link.b)), link.rtt]));

/** The line with the least mean relative error over the measured links. Light in fibre would need 0.01 ms per km. */
const ESTIMATE = { baseMs: 4, msPerKm: 0.0151 } as const;
/** The estimate's relative error over the measured links, in percent. The line was fitted to them, and does worse on the clouds' published tables. */
export const ESTIMATE_ERROR_PERCENT = { median: 14, p90: 30, max: 44, publishedMax: 75 } as const;

/** Every region of the table, sorted. */
export const MEASURED_REGIONS: readonly Region[] = [...new Set(table.links.flatMap((link) => [link.a, link.b]))]
  .sort()
  .map(parseRegion);

/** One region per measured place: that of the same cloud as `region`, where the cloud has one. */
export function measuredRegionsLike(region: string): readonly string[] {
  return MEASURED_REGIONS.map(
    (measured) => findRegionPlace(measured)?.regions.find((it) => findCloud(it) === findCloud(region)) ?? measured,
  );
}

/** Between the places of two different regions, in ms; undefined where the table has none. */
export function findMeasuredRttMs(a: string, b: string): number | undefined {
  return RTT_MS.get(pairKey(placeOf(a), placeOf(b)));
}

/** From the distance between two cloud regions, in ms; undefined for a custom region. */
export function estimateRttMs(a: string, b: string): number | undefined {
  const [from, to] = [findRegionPlace(a), findRegionPlace(b)];
  return from && to && Math.round(10 * (ESTIMATE.baseMs + ESTIMATE.msPerKm * distanceKm(from, to))) / 10;
}

/** One key for both directions of a pair of names. */
export function pairKey(a: string, b: string): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}
