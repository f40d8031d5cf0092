// P(visible after t) of a client region, as measured by probes and as predicted from the links, at the same times.

import { quantileOf } from "@kvorum/measurements";
import type { Cdf, Visibility } from "@kvorum/report";
import type { RegionRecorder } from "../recording/region-recorder.ts";
import { type Prediction, visibleShareAfter } from "./predict-visibility.ts";

/** Points of P(visible after t) in a report. */
const VISIBILITY_POINTS = 60;
/** Steps in which its measured share grows. */
const VISIBILITY_MEASURED_STEPS = 1_000;

/** From the acknowledgement until 99.9 % of the writes are visible. Probes that were never seen count. */
export function visibilityOf(
  {
    region,
    timeToVisible: measured,
    neverVisibleAfterMs,
  }: Pick<RegionRecorder, "region" | "timeToVisible" | "neverVisibleAfterMs">,
  predict: Prediction,
): Visibility {
  const probes = measured.count + neverVisibleAfterMs.length;
  const curve: Cdf = measured
    .cdf(VISIBILITY_MEASURED_STEPS)
    .map(([ms, share]) => [ms, (share * measured.count) / probes]);
  return visibilityOfCurve(probes === 0 ? null : curve, measured.percentileMs(99.9), predict(region));
}

/** @param curve null without probes */
export function visibilityOfCurve(curve: Cdf | null, p999Ms: number, predicted: ReturnType<Prediction>): Visibility {
  const endMs = Math.max(1, p999Ms, quantileOf(predicted, 0.999) ?? 0);
  const stepMs = endMs / (VISIBILITY_POINTS - 1);
  return Array.from({ length: VISIBILITY_POINTS }, (_, i) => {
    const afterMs = Math.round(i * stepMs * 1_000) / 1_000;
    return {
      afterMs,
      measured: curve && (curve.findLast(([ms]) => ms <= afterMs)?.[1] ?? 0),
      predicted: visibleShareAfter(predicted, afterMs),
    };
  });
}
