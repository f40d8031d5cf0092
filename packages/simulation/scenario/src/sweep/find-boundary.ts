// Searches a range for the value at which a scenario begins to fail. Bisection alone cannot notice that the outcome changes more than
// once, so the whole range is scanned first.
import { FIND_BISECTIONS_MAX, FIND_PRECISION, FIND_SCAN_POINTS } from "../limits.ts";
import { magnitudeOf, type SettingRange, type SettingValue, spreadOver } from "./setting-values.ts";

export type Boundary =
  | { readonly outcome: "always_passes" | "always_fails"; readonly monotonic: true }
  | {
      readonly outcome: "found";
      /** The failing value next to `passes`. Of several boundaries, the lowest. */
      readonly value: SettingValue;
      readonly passes: SettingValue;
      /** False: the outcome changed more than once in the scan. */
      readonly monotonic: boolean;
      /** The other intervals in which it changed. */
      readonly otherChanges: readonly (readonly [SettingValue, SettingValue])[];
    };

/** @param evaluate whether the scenario passes at each value; null when interrupted, which ends the search with null */
export async function findBoundary(
  range: SettingRange,
  evaluate: (values: readonly SettingValue[]) => Promise<readonly boolean[] | null>,
): Promise<Boundary | null> {
  const scanned = spreadOver(range, FIND_SCAN_POINTS);
  const outcomes = await evaluate(scanned);
  if (outcomes === null) {
    return null;
  }
  const [first, ...otherChanges] = scanned.flatMap((value, i) => {
    const next = scanned[i + 1];
    return next === undefined || outcomes[i] === outcomes[i + 1] ? [] : [[value, next] as const];
  });
  const passesBelow = outcomes[0] === true;
  if (first === undefined) {
    return { outcome: passesBelow ? "always_passes" : "always_fails", monotonic: true };
  }
  let [below, above] = first;
  for (let step = 0; step < FIND_BISECTIONS_MAX; step++) {
    const middle = middleOf(range, below, above);
    if (middle === null) {
      break;
    }
    const outcome = await evaluate([middle]);
    if (outcome === null) {
      return null;
    }
    [below, above] = outcome[0] === passesBelow ? [middle, above] : [below, middle];
  }
  const [passes, value] = passesBelow ? [below, above] : [above, below];
  return { outcome: "found", value, passes, monotonic: otherChanges.length === 0, otherChanges };
}

/** Null when the two are close enough, or no value lies between them. */
function middleOf({ kind }: SettingRange, below: SettingValue, above: SettingValue): SettingValue | null {
  const [low, high] = [magnitudeOf(below) ?? 0, magnitudeOf(above) ?? 0];
  const values = spreadOver({ low, high, kind }, 3);
  return high - low <= FIND_PRECISION * high || values.length < 3 ? null : (values[1] ?? null);
}
