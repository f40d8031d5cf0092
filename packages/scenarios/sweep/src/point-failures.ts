// The reasons for which a point of a search for lag fails, each with an identity that is the same at every lag.
import { formatCount } from "@kvorum/base";
import { checkTitle } from "@kvorum/report";
import { addedErrors, type PointError } from "./point-errors.ts";
import { checkIdOf, isOverloaded, type SweepPoint } from "./sweep-point.ts";

export interface PointFailure {
  /** Equal for the same failure at another point, and in another region. */
  readonly id: string;
  readonly text: string;
  /** Of an exception: its message, or null for several. */
  readonly message?: string | null;
  readonly count?: number;
}

/** The checks that restate an exception. */
const EXCEPTION_CHECK = /^(function .*: (no assertion failed|it runs on the cluster|it succeeds)|job .*: it succeeds)$/;

/** Empty if the point passes. One seed suffices, since a stale read may need a rare timing. @param baseline the errors without lag */
export function failuresOf(point: SweepPoint, baseline: readonly PointError[]): readonly PointFailure[] {
  const errors = addedErrors(point.errors, baseline);
  const checks = errors.length === 0 ? point.failures : otherChecksOf(point);
  return [
    ...errors.flatMap((error) => errorFailuresOf(error, baseline)),
    ...checks.map((check) => ({
      id: checkIdOf(check),
      text: `${checkTitle(check.name)}: ${check.detail} (${check.seeds.length} of ${formatCount(point.seeds.length, "seed")})`,
    })),
    ...(isOverloaded(point)
      ? [{ id: "saturated", text: point.episodes[0] ?? "a link, a CPU or a disk is saturated" }]
      : []),
  ];
}

/**
 * Whether the failure is none of those that lower lags have. A message makes it another only if that is certain: one that occurs once
 * may contain an id, and a count of several messages may include it.
 */
export function isNewFailure({ id, message = null, count = 1 }: PointFailure, known: readonly PointFailure[]): boolean {
  const same = known.filter((it) => it.id === id);
  const isDistinct = message !== null && count > 1;
  return same.length === 0 || (isDistinct && same.every((it) => it.message !== null && it.message !== message));
}

/** The failed checks that the point's errors do not already describe. */
export function otherChecksOf({ failures, errors }: SweepPoint): SweepPoint["failures"] {
  return failures.filter(({ name }) => errors.length === 0 || !EXCEPTION_CHECK.test(name));
}

/** One per message, unless the error also occurs without lag: only its total is known to have risen. */
export function errorFailuresOf(error: PointError, baseline: readonly PointError[]): readonly PointFailure[] {
  const before = baseline.find(({ id }) => id === error.id);
  const comparison = before === undefined ? "" : `, and ${before.count.toLocaleString("en-US")} without added lag`;
  const parts = (before === undefined && error.messages) || [{ ...error, message: null }];
  return parts.map(({ text, count, message }) => ({
    id: error.failureId,
    text: `${text} (${formatCount(count, "time")}${comparison})`,
    message,
    count,
  }));
}
