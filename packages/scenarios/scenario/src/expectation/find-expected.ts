// Finds the result that an expectation is about.
import { sumOf } from "@kvorum/base";
import {
  type Bounds,
  exactly,
  findResult,
  type Measured,
  PERCENTILE_SHARES,
  PERCENTILES,
  type RegionRow,
  type Result,
  rangeOf,
  timeAboveSubject,
} from "@kvorum/report";
import type { Expectation } from "./expectation-schema.ts";
import { timeAboveRowOf } from "./time-above-queries.ts";

/** Undefined if it was not measured. */
export function findExpected(expectation: Expectation, report: Measured): Result | undefined {
  const { metric } = expectation;
  const scope = {
    region: ("region" in expectation ? expectation.region : undefined) ?? "",
    phase: ("phase" in expectation ? expectation.phase : undefined) ?? "",
    subject: subjectOf(expectation),
  };
  if (metric === "visibleShare") {
    const row = report.regions.find(({ region }) => region === scope.region);
    return row?.timeToVisibleMs?.count
      ? { name: metric, ...scope, ...visibleShare(row, expectation.after) }
      : undefined;
  }
  if (metric === "function.statusPercent") {
    const percent = findStatusPercent(expectation, report);
    return percent === undefined ? undefined : { name: metric, ...scope, ...exactly(percent) };
  }
  const found = findResult(report, "percentile" in expectation ? `${metric}.${expectation.percentile}` : metric, scope);
  if (found !== undefined || (metric !== "operations.errors" && metric !== "outages.count")) {
    return found;
  }
  // An error code or a fault without a row has a count of zero. What a sample missed, or may have given another code, may belong to any of them.
  const all = findResult(report, metric === "outages.count" ? metric : "operations.failed", { ...scope, subject: "" });
  const codes =
    metric === "operations.errors"
      ? Object.keys(report.regions.find((it) => it.region === scope.region)?.operations.errors ?? {})
      : [];
  const doubtful = sumOf(
    codes.flatMap((subject) => findResult(report, metric, { ...scope, subject }) ?? []),
    (it) => it.value - it.low,
  );
  return all && { name: metric, ...scope, ...exactly(0), high: Math.min(all.high, all.high - all.value + doubtful) };
}

function subjectOf(expectation: Expectation): string {
  if (expectation.metric === "timeAboveMs") {
    return timeAboveSubject(timeAboveRowOf(expectation));
  }
  if ("from" in expectation) {
    return `${expectation.from} → ${expectation.to}`;
  }
  if ("route" in expectation) {
    return expectation.route;
  }
  if ("workload" in expectation) {
    return "count" in expectation ? `${expectation.workload} ${expectation.count}` : expectation.workload;
  }
  return ("code" in expectation ? expectation.code : "fault" in expectation ? expectation.fault : undefined) ?? "";
}

/**
 * Each request counts once, and matches by its final status or that of a redirect which it followed. Counting each redirect as a response
 * would dilute the share of errors. Undefined without a response.
 */
function findStatusPercent(
  { workload, region, status }: Extract<Expectation, { readonly metric: "function.statusPercent" }>,
  { functions = [] }: Measured,
): number | undefined {
  const rows = functions.filter((row) => row.name === workload && row.region === (region ?? row.region));
  const finals = rows.flatMap(({ statuses = {} }) => Object.entries(statuses));
  const followed = rows.flatMap(({ redirects = [] }) => redirects);
  const matches = (found: string | number | null): boolean =>
    String(found).startsWith(String(status).replace("xx", ""));
  const matching =
    sumOf(finals, ([found, count]) => (matches(found) ? count : 0)) +
    sumOf(followed, (it) => (it.statuses.some(matches) && !matches(it.finalStatus) ? it.count : 0));
  const requests =
    sumOf(finals, ([, count]) => count) + sumOf(followed, (it) => (it.finalStatus === null ? it.count : 0));
  return requests === 0 ? undefined : (100 * matching) / requests;
}

/** The last point of P(visible after t) at or before t. It counts all probes, including those never seen. */
function visibleShare(row: RegionRow, afterMs: number): Bounds {
  const { timeToVisibleMs, cdf, unmeasured, uncertainty } = row;
  const share = cdf.timeToVisibleMs?.findLast(([atMs]) => atMs <= afterMs)?.[1] ?? 0;
  // A probe that was never seen is in the curve, at the time that it was waited for.
  const never = afterMs >= (unmeasured?.probesWaitedMsMin ?? Infinity) ? (unmeasured?.probes ?? 0) : 0;
  const value = Math.max(0, share - never / (timeToVisibleMs?.count ?? 1));
  if (uncertainty === undefined) {
    return exactly(value);
  }
  // A percentile that is certainly below the time bounds the share from below, and the reverse.
  const ranges = PERCENTILES.map((it) => ({
    share: PERCENTILE_SHARES[it],
    ...rangeOf(row, `timeToVisibleMs.${it}`, timeToVisibleMs?.[it] ?? 0),
  }));
  return {
    value,
    low: ranges.findLast(({ high }) => high <= afterMs)?.share ?? 0,
    high: ranges.find(({ low }) => low > afterMs)?.share ?? 1,
  };
}
