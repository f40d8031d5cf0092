// Searches for the lag at which a scenario begins to fail. It differs from the search for other settings in three ways:
// - A stale read more often ends in a TypeError or a 404 than in a failed check, so each point is compared with one without lag.
// - The interesting lags span three orders of magnitude, so the scan is logarithmic.
// - A replica that is late enough may show neither of two writes, so failures may end again. The search then finds both ends.
import { magnitudeOf, type SettingRange, type SettingValue, settingValueOf } from "@kvorum/scenario/settings";
import { type Boundary, boundaryOf, changesOf, findMiddle, type Outcomes } from "./find-boundary.ts";
import { LAG_RANGE_MS, LAG_SCAN_STEPS } from "./limits.ts";
import { addedErrors } from "./point-errors.ts";
import { isPassing, type SweepPoint } from "./sweep-point.ts";

/** Each lag is one that was tried. */
export type LagResult =
  | { readonly outcome: "passes" | "no_delayed_reads"; readonly passesMs: number }
  | { readonly outcome: "fails_without_lag" }
  | { readonly outcome: "fails_above"; readonly passesMs: number; readonly failsMs: number }
  | {
      readonly outcome: "fails_in_range";
      readonly passesMs: number;
      readonly failsMs: number;
      readonly lastFailsMs: number;
      readonly passesAgainMs: number;
    };

export interface LagSearch {
  readonly range: SettingRange;
  /** The regions that the setting delays. */
  readonly regions: readonly string[];
  /** Runs a point for each lag, and returns them in that order; null when interrupted. */
  readonly run: (lags: readonly SettingValue[]) => Promise<readonly SweepPoint[] | null>;
}

export const NO_LAG: SettingValue = settingValueOf(0, "duration");

/** A delay below the network's own time has no effect, so the scan starts above it. @param oneWayMs to the nearest delayed region */
export function defaultLagRange(oneWayMs: number): SettingRange {
  const widest = { ...LAG_RANGE_MS, kind: "duration" } as const;
  const low = scanOf(widest)
    .map(lagMsOf)
    .find((ms) => ms > oneWayMs);
  return { ...widest, low: low ?? widest.low };
}

/** @returns null when interrupted */
export async function findLag({
  range,
  regions,
  run,
}: LagSearch): Promise<{ readonly boundary: Boundary; readonly lag: LagResult } | null> {
  const points = new Map<SettingValue, SweepPoint>();
  let outcomes: Outcomes = new Map();
  // The longest first, so that a scenario which cannot have a delay is refused at once.
  let lags: readonly SettingValue[] = [settingValueOf(range.high, "duration"), NO_LAG];
  while (lags.length > 0) {
    const finished = await run(lags);
    if (finished === null) {
      return null;
    }
    for (const [i, point] of finished.entries()) {
      points.set(lags[i] ?? NO_LAG, point);
    }
    outcomes = new Map([...points].map(([lag, point]) => [lag, checkLagPoint(point, points.get(NO_LAG)).ok]));
    lags = nextLags(range, outcomes);
  }
  const wasRead = [...points.values()].some(({ servingRegions }) => regions.some((it) => servingRegions.includes(it)));
  return { boundary: boundaryOf(range, outcomes), lag: resultOf(outcomes, { highMs: range.high, wasRead }) };
}

/**
 * The point, failed if any seed failed a check or if lag added an error. One seed suffices, since a stale read may need a rare timing.
 * @param baseline the point without lag; undefined if an interrupted search lacks it
 */
export function checkLagPoint(point: SweepPoint, baseline: SweepPoint | undefined): SweepPoint {
  const added = baseline === undefined ? [] : addedErrors(point.errors, baseline.errors);
  const hasFailed = !isPassing(point) || point.failures.length > 0 || added.length > 0;
  return hasFailed ? { ...point, ok: false, verdict: "failed" } : point;
}

export function lagMsOf(lag: SettingValue | undefined): number {
  return magnitudeOf(lag ?? 0) ?? 0;
}

/** Empty when the search is complete. */
function nextLags(range: SettingRange, outcomes: Outcomes): readonly SettingValue[] {
  if (!outcomes.get(NO_LAG)) {
    return [];
  }
  const unscanned = scanOf(range).filter((lag) => !outcomes.has(lag));
  return unscanned.length > 0 ? unscanned : edgesOf(outcomes).flatMap((edge) => findMiddle(range, edge) ?? []);
}

function scanOf({ low, high }: SettingRange): readonly SettingValue[] {
  const fromMs = low > 0 ? low : LAG_RANGE_MS.low;
  const powers = Array.from({ length: Math.floor(Math.log10(high)) + 1 }, (_, i) => 10 ** i);
  const inner = powers.flatMap((power) => LAG_SCAN_STEPS.map((step) => step * power)).filter((ms) => ms > fromMs);
  return [fromMs, ...inner].filter((ms) => ms < high).map((ms) => settingValueOf(ms, "duration"));
}

/** Where the failures begin, and where they end if the longest lag passes. Precondition: the point without lag passes. */
function edgesOf(outcomes: Outcomes): ReturnType<typeof changesOf> {
  const changes = changesOf(outcomes);
  return changes.filter((_, i) => i === 0 || (i === changes.length - 1 && changes.length % 2 === 0));
}

function resultOf(
  outcomes: Outcomes,
  { highMs, wasRead }: { readonly highMs: number; readonly wasRead: boolean },
): LagResult {
  if (!outcomes.get(NO_LAG)) {
    return { outcome: "fails_without_lag" };
  }
  const [start, end] = edgesOf(outcomes);
  if (start === undefined) {
    return { outcome: wasRead ? "passes" : "no_delayed_reads", passesMs: highMs };
  }
  const first = { passesMs: lagMsOf(start[0]), failsMs: lagMsOf(start[1]) };
  return end === undefined
    ? { outcome: "fails_above", ...first }
    : { outcome: "fails_in_range", ...first, lastFailsMs: lagMsOf(end[0]), passesAgainMs: lagMsOf(end[1]) };
}
