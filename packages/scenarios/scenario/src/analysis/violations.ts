// Finds when and where a check failed. The samples that exceeded its bound are grouped by the faults that they met, and the largest
// group gives the time and the faults. That is coincidence in time, as in an episode, and no proof of a cause.
import { type Check, EPISODE_DELAY_MS_MAX, type Violation } from "@kvorum/report";
import { roundMs } from "./exposure.ts";
import { type Faults, faultPeriodsOf } from "./fault-periods.ts";

/** A sample that exceeded a bound. Times are since the start of the load, and `toMs` is infinite if it never ended. */
export interface Excess {
  /** Absent if it concerns the whole cluster. */
  readonly region?: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** A failed operation has no latency, and counts when it was due. */
export function excessOf(region: string, fromMs: number, durationMs = Infinity): Excess {
  return { region, fromMs, toMs: durationMs === Infinity ? fromMs : fromMs + durationMs };
}

/** The check as it is if there are no samples. */
export function withViolation(check: Check, metric: string, samples: readonly Excess[], report: Faults): Check {
  const byRegion = new Map(
    [...new Set(samples.map(({ region }) => region))].map((it) => [
      it,
      faultPeriodsOf(report, { region: it, graceMs: EPISODE_DELAY_MS_MAX }),
    ]),
  );
  const faultsOf = ({ region, fromMs, toMs }: Excess): readonly number[] =>
    byRegion.get(region)?.flatMap((it) => (it.fromMs <= toMs && fromMs < it.toMs ? it.fault : [])) ?? [];
  const [group = []] = [...Map.groupBy(samples, (it) => faultsOf(it).join()).values()].sort(
    (a, b) => b.length - a.length,
  );
  const [first] = group;
  if (first === undefined) {
    return check;
  }
  const toMs = group.reduce((latestMs, it) => Math.max(latestMs, it.toMs), 0);
  const violation: Violation = {
    metric,
    regions: [...new Set(group.flatMap(({ region }) => region ?? []))],
    fromMs: roundMs(
      Math.max(
        0,
        group.reduce((earliestMs, it) => Math.min(earliestMs, it.fromMs), Infinity),
      ),
    ),
    toMs: toMs === Infinity ? null : roundMs(toMs),
    faults: faultsOf(first),
    hasOthers: group.length < samples.length,
  };
  return { ...check, violation };
}
