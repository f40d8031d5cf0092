// Searches a range for the value at which a scenario begins to fail. Bisection alone cannot notice that the outcome changes more than
// once, so the range is scanned first.
//
// Overloaded runs are the slowest to simulate. Where utilization predicts the capacity, the scan therefore ends at a saturated value,
// and the search first tries the two values at which bisection would end. A prediction only chooses values: every answer is measured.

import { magnitudeOf, type SettingRange, type SettingValue, spreadOver } from "@kvorum/scenario/settings";
import { FIND_BISECTIONS_MAX, FIND_PREDICTED_POINTS_MAX } from "./limits.ts";
import type { Capacity } from "./predict-capacity.ts";

/** Values that a search tries across its range before it bisects. */
const FIND_SCAN_POINTS = 6;
/** A search ends when its interval is this share of its upper end: seeds differ by about as much. */
const FIND_PRECISION = 0.03;

type Interval = readonly [SettingValue, SettingValue];

export type Boundary =
  | { readonly outcome: "always_passes" | "always_fails"; readonly monotonic: true }
  | {
      readonly outcome: "found";
      /** The failing value next to `passes`. Of several boundaries, the lowest. */
      readonly value: SettingValue;
      readonly passes: SettingValue;
      /** False: the outcome changed more than once among the values that were tried. */
      readonly monotonic: boolean;
      /** The other intervals in which it changed. */
      readonly otherChanges: readonly Interval[];
      /** Set if the search ended below the top of its range: the highest value that it tried. */
      readonly untriedAbove?: SettingValue;
    };

/** Whether the scenario passed, by value. */
export type Outcomes = ReadonlyMap<SettingValue, boolean>;

/**
 * @param evaluate whether the scenario passes at each value; null when interrupted, which ends the search with null
 * @param predict the capacity according to the values that were evaluated so far; null if it is unknown
 */
export async function findBoundary(
  range: SettingRange,
  evaluate: (values: readonly SettingValue[]) => Promise<readonly boolean[] | null>,
  predict: () => Capacity | null = () => null,
): Promise<Boundary | null> {
  const outcomes = new Map<SettingValue, boolean>();
  // A prediction needs two points.
  let values: readonly SettingValue[] = spreadOver(range, FIND_SCAN_POINTS).slice(0, 2);
  while (values.length > 0) {
    const results = await evaluate(values);
    if (results === null) {
      return null;
    }
    for (const [i, value] of values.entries()) {
      outcomes.set(value, results[i] === true);
    }
    const capacity = predict();
    // If the scenario can pass at or above saturation, higher values may pass too.
    const isRefuted = [...outcomes].some(
      ([value, passes]) => passes && sizeOf(value) >= (capacity?.saturatedAt ?? Infinity),
    );
    // Only the whole scan can show that there is no boundary.
    const hasPassed = [...outcomes.values()].includes(true);
    values = nextValues(range, outcomes, isRefuted || !hasPassed ? null : capacity);
  }
  return boundaryOf(range, outcomes);
}

/** Empty when the search is complete. */
function nextValues(range: SettingRange, outcomes: Outcomes, capacity: Capacity | null): readonly SettingValue[] {
  const scan = spreadOver(range, FIND_SCAN_POINTS);
  const { predicted = Infinity, saturatedAt = Infinity } = capacity ?? {};
  const stages = [
    scan.filter((value) => sizeOf(value) < Math.min(predicted, saturatedAt)),
    capacity === null ? [] : predictedInterval(range, outcomes, capacity),
    // Above the predicted capacity, one at a time: the first that is saturated ends the scan.
    capacity === null ? scan : scan.filter((value) => sizeOf(value) < saturatedAt && !outcomes.has(value)).slice(0, 1),
    nextBisection(range, outcomes),
  ];
  return stages.map((values) => values.filter((value) => !outcomes.has(value))).find(({ length }) => length > 0) ?? [];
}

/** Where bisection would end if the prediction were right, or the next interval after a miss. Empty once it has proved unreliable. */
function predictedInterval(range: SettingRange, outcomes: Outcomes, capacity: Capacity): readonly SettingValue[] {
  const { predicted, saturatedAt = Infinity } = capacity;
  const scan = spreadOver(range, FIND_SCAN_POINTS);
  const tried = ascending(outcomes);
  const failing = tried.filter((value) => !outcomes.get(value));
  if (
    failing.some((value) => scan.includes(value) || sizeOf(value) < saturatedAt) ||
    tried.filter((value) => !scan.includes(value)).length >= FIND_PREDICTED_POINTS_MAX
  ) {
    return [];
  }
  const passedAt = Math.max(...tried.filter((value) => outcomes.get(value)).map(sizeOf));
  const isBelow = (size: number): boolean => size <= passedAt || size < Math.min(predicted, saturatedAt);
  return intervalsTowards(range, isBelow).at(-1) ?? [];
}

/** The next value within the lowest interval in which the outcome changes; empty if that is narrow enough. */
function nextBisection(range: SettingRange, outcomes: Outcomes): readonly SettingValue[] {
  const [low = 0, high = 0] = changesOf(outcomes)[0]?.map(sizeOf) ?? [];
  return intervalsTowards(range, (size) => size <= low)
    .flat()
    .filter((value) => low < sizeOf(value) && sizeOf(value) < high)
    .slice(0, 1);
}

/**
 * The interval of the scan that contains a position, and each half that bisection then keeps. All values of a search are ends of
 * these, so that its answer does not depend on the prediction.
 */
function intervalsTowards(range: SettingRange, isBelow: (size: number) => boolean): readonly Interval[] {
  const intervals: Interval[] = [];
  let interval = neighboursOf(spreadOver(range, FIND_SCAN_POINTS)).find(([, above]) => !isBelow(sizeOf(above)));
  while (interval !== undefined && intervals.length <= FIND_BISECTIONS_MAX) {
    intervals.push(interval);
    const [below, above] = interval;
    const middle = findMiddle(range, interval);
    interval = middle === undefined ? undefined : isBelow(sizeOf(middle)) ? [middle, above] : [below, middle];
  }
  return intervals;
}

/** Undefined when the ends are close enough, or no value lies between them. */
export function findMiddle({ kind }: SettingRange, [below, above]: Interval): SettingValue | undefined {
  const low = sizeOf(below);
  const high = sizeOf(above);
  const values = spreadOver({ low, high, kind }, 3);
  return high - low <= FIND_PRECISION * high || values.length < 3 ? undefined : values[1];
}

export function boundaryOf(range: SettingRange, outcomes: Outcomes): Boundary {
  const [first, ...otherChanges] = changesOf(outcomes);
  if (first === undefined) {
    return { outcome: [...outcomes.values()].includes(true) ? "always_passes" : "always_fails", monotonic: true };
  }
  const [below, above] = first;
  const [passes, value] = outcomes.get(below) ? [below, above] : [above, below];
  const highest = ascending(outcomes).at(-1) ?? above;
  return {
    outcome: "found",
    value,
    passes,
    monotonic: otherChanges.length === 0,
    otherChanges,
    ...(sizeOf(highest) < range.high && { untriedAbove: highest }),
  };
}

/** The neighbouring values whose outcomes differ, the lowest first. */
export function changesOf(outcomes: Outcomes): readonly Interval[] {
  return neighboursOf(ascending(outcomes)).filter(([below, above]) => outcomes.get(below) !== outcomes.get(above));
}

function ascending(outcomes: Outcomes): readonly SettingValue[] {
  return [...outcomes.keys()].toSorted((a, b) => sizeOf(a) - sizeOf(b));
}

function neighboursOf(values: readonly SettingValue[]): readonly Interval[] {
  return values.slice(1).map((value, i) => [values[i] ?? value, value]);
}

function sizeOf(value: SettingValue): number {
  return magnitudeOf(value) ?? 0;
}
