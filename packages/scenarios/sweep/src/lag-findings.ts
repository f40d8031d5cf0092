// The result of a search for lag as sentences, the answer first.
import { formatCount, formatExactMs, mustExist } from "@kvorum/base";
import { type LagLimit, type LagResult, lagMsOf } from "./find-lag.ts";
import { errorFailuresOf, failuresOf } from "./point-failures.ts";
import type { SweepPoint } from "./sweep-point.ts";

/** The checks that a script's own code decides. */
const SCRIPT_CHECK = /^(script:|function |job )/;

/** @param points checked, in ascending order from the one without lag */
export function lagLines(result: LagResult, path: string, points: readonly SweepPoint[]): readonly string[] {
  const baseline = mustExist(points[0], "the point without lag");
  const msOf = ({ values }: SweepPoint): number => lagMsOf(values[path]);
  const lag = path === "lag" ? "lag" : `lag in ${path.slice("lag.".length)}`;
  if (result.outcome === "fails_without_lag") {
    // Their details have the expectation that allows the errors, and with it the search.
    const unbounded = baseline.failures.filter(({ name }) => name.endsWith(": it succeeds"));
    const failures = failuresOf(unbounded.length > 0 ? { ...baseline, errors: [] } : baseline, []);
    const reasons = failures.map(({ text }) => `- ${text}`);
    return [`Fails even without added ${lag}:`, ...reasons, ...ownWriteAdvice(baseline)];
  }
  const isClean = baseline.errors.length === 0 && points.every(({ verdict }) => verdict !== "inconclusive");
  const passes = isClean ? "Passes" : "No new failure";
  const upTo = `up to ${formatExactMs(result.passesMs)} of ${lag}`;
  const errors = baseline.errors.flatMap((it) => errorFailuresOf(it, [])).map(({ text }) => `- ${text}`);
  const known = errors.length === 0 ? [] : ["These errors occur even without added lag:", ...errors];
  if (!("failsMs" in result)) {
    return [
      result.outcome === "passes"
        ? `${passes} at all ${points.length} values tried, ${upTo}.`
        : `${passes} ${upTo}, but no read reached a delayed replica. A strong read never does, nor one from another region.`,
      ...known,
      ...riseLines(baseline, points, msOf),
      ...(known.length === 0 ? [] : ownWriteAdvice(baseline)),
    ];
  }
  const failing = points.filter((point) => result.limits.some(({ failsMs }) => failsMs === msOf(point)));
  const between = gapsOf(points, baseline);
  const at = `At ${formatExactMs(result.failsMs)}:`;
  return [
    result.outcome === "fails_in_range"
      ? `Fails only from ${formatExactMs(result.failsMs)} to ${formatExactMs(result.lastFailsMs)} of ${lag}. ${at}`
      : `${passes} ${result.passesMs === 0 ? `only without added ${lag}` : upTo}. ${at}`,
    ...result.limits.flatMap((limit, i) => [
      ...(i === 0 ? [] : [laterLimitLine(limit)]),
      ...limit.failures.map((text) => `- ${text}`),
    ]),
    ...(result.hasMoreFailures ? ["Higher lags add more failures. Fix these first, and search again."] : []),
    ...new Set(failing.flatMap(adviceLines)),
    ...(points.some(({ failures, saturated }) => failures.length > 0 || saturated)
      ? []
      : ["No check fails, so `kvorum run --lag` passes. For a CI gate, add an assertion or an expectation."]),
    ...(between.length === 0
      ? []
      : [`The failure is intermittent: it is absent at ${between.map((it) => formatExactMs(msOf(it))).join(", ")}.`]),
    ...known,
  ];
}

function laterLimitLine({ passesMs, failsMs }: LagLimit): string {
  return `The next limit is ${formatExactMs(passesMs)}. At ${formatExactMs(failsMs)}, also:`;
}

/** The points that pass, although one failure occurs at both a lower and a higher lag. */
function gapsOf(points: readonly SweepPoint[], baseline: SweepPoint): readonly SweepPoint[] {
  const ids = points.map((point) => failuresOf(point, baseline.errors).map(({ id }) => id));
  return points.filter(
    ({ ok }, i) =>
      ok &&
      ids
        .slice(0, i)
        .flat()
        .some((id) => ids.slice(i).flat().includes(id)),
  );
}

/** A rare bug may hide among errors that the script causes on purpose, such as wrong passwords. */
function riseLines(
  baseline: SweepPoint,
  points: readonly SweepPoint[],
  msOf: (point: SweepPoint) => number,
): readonly string[] {
  const rises = baseline.errors.flatMap((before) => {
    const countAt = ({ errors }: SweepPoint): number => errors.find(({ id }) => id === before.id)?.count ?? 0;
    const worst = points.reduce((most, point) => (countAt(point) > countAt(most) ? point : most), baseline);
    const count = formatCount(countAt(worst), "time");
    return worst === baseline ? [] : [`- ${before.text} (${count} at ${formatExactMs(msOf(worst))})`];
  });
  const heading = "These rise with lag, but chance could explain that. To be sure, assert on the expected result:";
  return rises.length === 0 ? [] : [heading, ...rises];
}

/** Nothing for a point that only misses a bound, such as one on lag. */
function adviceLines(point: SweepPoint): readonly string[] {
  const { errors, failures, regions } = point;
  if (errors.length === 0 && !failures.some(({ name }) => SCRIPT_CHECK.test(name))) {
    return [];
  }
  const own = ownWriteAdvice(point);
  const isStale = regions.some(({ staleReads }) => staleReads.stale > 0);
  return own.length === 0 && isStale ? [EARLIER_WRITE_ADVICE] : own;
}

/** The audit knows clients, and not users: two requests of one user may have different clients. */
const EARLIER_WRITE_ADVICE =
  "Eventual reads missed an earlier write. Use a strong read or, if the same user made it, a session with that write's bookmark.";

/** A strong read comes first, since a handle of Deno.openKv() has no sessions. */
function ownWriteAdvice({ regions }: SweepPoint): readonly string[] {
  return regions.some(({ staleReads }) => staleReads.readYourWrites > 0)
    ? ["Eventual reads missed their client's own write. Use a strong read or a session."]
    : [];
}
