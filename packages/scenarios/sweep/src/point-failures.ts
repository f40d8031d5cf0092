// The reasons for which a point of a search for lag fails, each with an identity that is the same at every lag.
import { formatCount } from "@kvorum/base";
import { checkTitle } from "@kvorum/report";
import { addedErrors, type PointError } from "./point-errors.ts";
import { checkIdOf, isOverloaded, type SweepPoint } from "./sweep-point.ts";

export interface PointFailure {
  /** Equal for the same failure at another point, and in another region. */
  readonly id: string;
  readonly text: string;
}

/** The checks that restate an exception. */
const EXCEPTION_CHECK = /^(function .*: (no assertion failed|it runs on the cluster|it succeeds)|job .*: it succeeds)$/;

/** Empty if the point passes. One seed suffices, since a stale read may need a rare timing. @param baseline the errors without lag */
export function failuresOf(point: SweepPoint, baseline: readonly PointError[]): readonly PointFailure[] {
  const errors = addedErrors(point.errors, baseline);
  const checks = errors.length === 0 ? point.failures : otherChecksOf(point);
  return [
    ...errors.map((error) => ({ id: error.failureId, text: errorText(error, baseline) })),
    ...checks.map((check) => ({
      id: checkIdOf(check),
      text: `${checkTitle(check.name)}: ${check.detail} (${check.seeds.length} of ${formatCount(point.seeds.length, "seed")})`,
    })),
    ...(isOverloaded(point)
      ? [{ id: "saturated", text: point.episodes[0] ?? "a link, a CPU or a disk is saturated" }]
      : []),
  ];
}

/** The failed checks that the point's errors do not already describe. */
export function otherChecksOf({ failures, errors }: SweepPoint): SweepPoint["failures"] {
  return failures.filter(({ name }) => errors.length === 0 || !EXCEPTION_CHECK.test(name));
}

export function errorText({ id, text, count }: PointError, baseline: readonly PointError[]): string {
  const before = baseline.find((it) => it.id === id);
  const comparison = before === undefined ? "" : `, and ${before.count.toLocaleString("en-US")} without added lag`;
  return `${text} (${formatCount(count, "time")}${comparison})`;
}
