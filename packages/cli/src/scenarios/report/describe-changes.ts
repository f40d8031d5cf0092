// The significant changes of a comparison's metrics and proportions, one sentence each.

import { formatCount, formatMs, formatPercent } from "@kvorum/base";
import { type Comparison, isMetricDifferent, REGION_METRICS } from "@kvorum/report";
import { placeOf } from "@kvorum/wan";
import { COMPARED_METRICS_SHOWN_MAX } from "../../limits.ts";

type MetricComparison = Comparison["figures"][number];
type Percentile = "p50" | "p99";

/** Failed operations first, then the metrics from the largest change on, then stale reads. */
export function describeChanges({ figures, shares }: Comparison): readonly string[] {
  const changed = figures.filter(isMetricDifferent).sort((a, b) => sizeMsOf(b) - sizeMsOf(a));
  // A detail metric, such as ship lag, mostly restates another.
  const main = changed.filter(
    ({ figure }) => !REGION_METRICS.some(({ name, isDetail }) => isDetail && name === figure),
  );
  const shown = (main.length > 0 ? main : changed).slice(0, COMPARED_METRICS_SHOWN_MAX);
  const more = changed.length - shown.length;
  const shareSentences = (wanted: Comparison["shares"][number]["share"]): readonly string[] =>
    shares
      .filter(({ share, beyondNoise }) => beyondNoise && share === wanted)
      .map((row) => `${capitalized(wanted)} in ${placeOf(row.region)} ${changeText(row, shareText)}.`);
  return [
    ...shareSentences("failed operations"),
    ...shown.map((metric) => `${subjectOf(metric)} in ${placeOf(metric.region)} ${predicateOf(metric)}.`),
    ...shareSentences("stale reads"),
    ...(more > 0 ? [`The details have ${formatCount(more, "more changed metric")}.`] : []),
  ];
}

export function shareText(share: number): string {
  return formatPercent(share, 1);
}

/** A metric that only one run has comes first if all its operations failed in the other, and otherwise last. */
function sizeMsOf({ p50, p99, distance, failedA, failedB }: MetricComparison): number {
  const change = [p50, p99].find((it) => it?.beyondNoise);
  const unmatchedMs = failedA.length + failedB.length > 0 ? Number.MAX_VALUE : 0;
  return change ? Math.abs(change.b - change.a) : (distance?.wassersteinMs ?? unmatchedMs);
}

/** A metric of a region has a heading. Any other is the user's name, followed by the metric's. */
function subjectOf({ figure }: MetricComparison): string {
  const metric = REGION_METRICS.find(({ name }) => name === figure);
  return metric === undefined
    ? `Latency of ${figure.slice(0, figure.lastIndexOf(" "))}`
    : `${capitalized(metric.heading)}${metric.measuredBy === "clients" ? " latency" : ""}`;
}

function predicateOf(metric: MetricComparison): string {
  const { countA, failedA, failedB, p50, p99, distance } = metric;
  if (p50 === null || p99 === null) {
    const [run, failed] = countA === 0 ? ["A", failedA] : ["B", failedB];
    return `has no value in ${run}, where ${failed.length > 0 ? "every operation failed" : "it was not measured"}`;
  }
  const at = (percentile: Percentile, values: { readonly a: number; readonly b: number }): string => {
    const [isFailedA, isFailedB] = [failedA, failedB].map((failed) => failed.includes(percentile));
    return isFailedA || isFailedB
      ? `went from ${isFailedA ? "failing" : formatMs(values.a)} to ${isFailedB ? "failing" : formatMs(values.b)}`
      : changeText(values, formatMs);
  };
  if (p50.beyondNoise) {
    return `${at("p50", p50)}${p99.beyondNoise ? `; p99 ${at("p99", p99)}` : ""}`;
  }
  return p99.beyondNoise
    ? `${at("p99", p99)} at p99`
    : `shifted by ${formatMs(distance?.wassersteinMs ?? 0)} on average, although p50 and p99 are within noise`;
}

function changeText({ a, b }: { readonly a: number; readonly b: number }, format: (value: number) => string): string {
  return `${b > a ? "rose" : "fell"} from ${format(a)} to ${format(b)}`;
}

function capitalized(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}
