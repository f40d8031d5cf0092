// Searches for the lag at which a scenario begins to fail. It differs from the search for other settings in four ways:
// - A stale read more often ends in a TypeError or a 404 than in a failed check, so each point is compared with one without lag.
// - The interesting lags span three orders of magnitude, so the scan is logarithmic.
// - A replica that is late enough may show neither of two writes, so failures may end again. The search then finds both ends.
// - An application has several bugs, so each distinct failure gets its own limit. They share the scan, and every point counts for all.
import { magnitudeOf, type SettingRange, type SettingValue, settingValueOf } from "@kvorum/scenario/settings";
import { type Boundary, boundaryOf, changesOf, findMiddle, type Outcomes } from "./find-boundary.ts";
import { LAG_LIMITS_MAX } from "./limits.ts";
import { failuresOf, isNewFailure, type PointFailure } from "./point-failures.ts";
import type { SweepPoint } from "./sweep-point.ts";

/** The widest default range of a search for lag, in ms. Deno Deploy documented a typical lag of under 10 s, and later of under 5 s. */
const LAG_RANGE_MS = { low: 10, high: 10_000 };
/** That search scans these multiples of each power of ten, so it finds every range of failures whose ends differ by a factor of 2.5. */
const LAG_SCAN_STEPS: readonly number[] = [1, 2, 5];

/** Two neighbouring lags, between which failures begin that no lower lag has. */
export interface LagLimit {
  readonly passesMs: number;
  readonly failsMs: number;
  /** One sentence per failure and region, as found at `failsMs`. */
  readonly failures: readonly string[];
}

/** `passesMs` and `failsMs` are those of the first limit. */
interface FoundLimits extends Omit<LagLimit, "failures"> {
  /** The lowest first, at most LAG_LIMITS_MAX. */
  readonly limits: readonly LagLimit[];
  /** Whether further failures begin above the last limit. */
  readonly hasMoreFailures: boolean;
}

/** Each lag is one that was tried. */
export type LagResult =
  | { readonly outcome: "passes" | "no_delayed_reads"; readonly passesMs: number }
  | { readonly outcome: "fails_without_lag" }
  | ({ readonly outcome: "fails_above" } & FoundLimits)
  | ({
      readonly outcome: "fails_in_range";
      readonly lastFailsMs: number;
      readonly passesAgainMs: number;
    } & FoundLimits);

export interface LagSearch {
  readonly range: SettingRange;
  /** The regions that the setting delays. */
  readonly regions: readonly string[];
  /** Runs a point for each lag, and returns them in that order; null when interrupted. */
  readonly run: (lags: readonly SettingValue[]) => Promise<readonly SweepPoint[] | null>;
}

/** The failures that are first seen at the upper end of an interval. */
interface Onset {
  readonly interval: readonly [SettingValue, SettingValue];
  readonly failures: readonly PointFailure[];
}

/** What the points so far show. */
interface Progress {
  readonly outcomes: Outcomes;
  /** The lowest first. */
  readonly onsets: readonly Onset[];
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
  let progress = progressOf(points);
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
    progress = progressOf(points);
    lags = nextLags(range, progress);
  }
  const wasRead = [...points.values()].some(({ servingRegions }) => regions.some((it) => servingRegions.includes(it)));
  return { boundary: boundaryOf(range, progress.outcomes), lag: resultOf(progress, { highMs: range.high, wasRead }) };
}

/**
 * The point, failed if any seed failed a check or if lag added an error.
 * @param baseline the point without lag; undefined if an interrupted search lacks it
 */
export function checkLagPoint(point: SweepPoint, baseline: SweepPoint | undefined): SweepPoint {
  const hasFailed = failuresOf(point, (baseline ?? point).errors).length > 0;
  return hasFailed ? { ...point, ok: false, verdict: "failed" } : point;
}

export function lagMsOf(lag: SettingValue | undefined): number {
  return magnitudeOf(lag ?? 0) ?? 0;
}

/** Only a failure's first appearance counts: at a higher lag, an exception earlier in the same function may hide it. */
function progressOf(points: ReadonlyMap<SettingValue, SweepPoint>): Progress {
  const baseline = points.get(NO_LAG)?.errors ?? [];
  const tried = [...points]
    .map(([lag, point]) => ({ lag, failures: failuresOf(point, baseline) }))
    .sort((a, b) => lagMsOf(a.lag) - lagMsOf(b.lag));
  const known: PointFailure[] = [];
  const onsets = tried.flatMap(({ lag, failures }, i): readonly Onset[] => {
    const added = failures.filter((failure) => isNewFailure(failure, known));
    known.push(...added, ...failures.filter(({ message }) => message === null));
    return added.length === 0 ? [] : [{ interval: [tried[i - 1]?.lag ?? lag, lag], failures: added }];
  });
  return { outcomes: new Map(tried.map(({ lag, failures }) => [lag, failures.length === 0])), onsets };
}

/** Empty when the search is complete. */
function nextLags(range: SettingRange, { outcomes, onsets }: Progress): readonly SettingValue[] {
  if (!outcomes.get(NO_LAG)) {
    return [];
  }
  const unscanned = scanOf(range).filter((lag) => !outcomes.has(lag));
  const intervals = [...onsets.slice(0, LAG_LIMITS_MAX).map(({ interval }) => interval), findEnd(outcomes)];
  return unscanned.length > 0 ? unscanned : intervals.flatMap((it) => (it && findMiddle(range, it)) ?? []);
}

function scanOf({ low, high }: SettingRange): readonly SettingValue[] {
  const fromMs = low > 0 ? low : LAG_RANGE_MS.low;
  const powers = Array.from({ length: Math.floor(Math.log10(high)) + 1 }, (_, i) => 10 ** i);
  const inner = powers.flatMap((power) => LAG_SCAN_STEPS.map((step) => step * power)).filter((ms) => ms > fromMs);
  return [fromMs, ...inner].filter((ms) => ms < high).map((ms) => settingValueOf(ms, "duration"));
}

/** Where the failures end; undefined unless the longest lag passes again. Precondition: the point without lag passes. */
function findEnd(outcomes: Outcomes): Onset["interval"] | undefined {
  const changes = changesOf(outcomes);
  return changes.length % 2 === 0 ? changes.at(-1) : undefined;
}

function resultOf(
  { outcomes, onsets }: Progress,
  { highMs, wasRead }: { readonly highMs: number; readonly wasRead: boolean },
): LagResult {
  if (!outcomes.get(NO_LAG)) {
    return { outcome: "fails_without_lag" };
  }
  const limits = onsets.slice(0, LAG_LIMITS_MAX).map(({ interval: [passes, fails], failures }) => ({
    passesMs: lagMsOf(passes),
    failsMs: lagMsOf(fails),
    failures: failures.map(({ text }) => text),
  }));
  const [first] = limits;
  if (first === undefined) {
    return { outcome: wasRead ? "passes" : "no_delayed_reads", passesMs: highMs };
  }
  const hasMoreFailures = onsets.length > limits.length;
  const found = { passesMs: first.passesMs, failsMs: first.failsMs, limits, hasMoreFailures };
  const end = findEnd(outcomes);
  return end === undefined
    ? { outcome: "fails_above", ...found }
    : { outcome: "fails_in_range", ...found, lastFailsMs: lagMsOf(end[0]), passesAgainMs: lagMsOf(end[1]) };
}
