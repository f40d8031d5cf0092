// The exceptions, rejections and exits that would have ended the process of a script or an application. Each distinct one is a check.
import { formatCount, sumOf } from "@kvorum/base";
import { type Check, groupExceptions, leaveUnchecked } from "@kvorum/report";
import { type DescribedException, exceptionText } from "@kvorum/script-host";
import { EXCEPTION_KINDS_MAX } from "./limits.ts";

const NAME = "script: ran without an exception";
const REQUEST_REASON = "a request outside any operation failed, which a failed KV call may explain";
const REQUEST_ADVICE = "to allow that, send the request in measure(), and bound operations.failed";

export class UncaughtExceptions {
  readonly #thrown: DescribedException[] = [];
  readonly #ofRequests: DescribedException[] = [];
  readonly #ofMeasurements: DescribedException[] = [];

  /** It fails the run. */
  add(exception: DescribedException): void {
    this.#thrown.push(exception);
  }

  /** Of a request outside any operation. */
  addFailedRequest(failure: DescribedException): void {
    (failure.isAssertion ? this.#thrown : this.#ofRequests).push(failure);
  }

  /** Of a handler, after a failed call. Its measurement decides the verdict, but has no row in which the exception could appear. */
  addOfMeasurement(exception: DescribedException): void {
    this.#ofMeasurements.push(exception);
  }

  /** @param areRequestsExcused whether any call of the script has failed during a fault or its recovery */
  checks(areRequestsExcused: boolean): readonly Check[] {
    const [excused, unexcused] = areRequestsExcused ? [this.#ofRequests, []] : [[], this.#ofRequests];
    const advised = unexcused.map((failure) => ({ ...failure, text: `${failure.text}; ${REQUEST_ADVICE}` }));
    return [
      ...checksOf([...this.#thrown, ...advised]),
      ...checksOf([...excused, ...this.#ofMeasurements]).map((check) => leaveUnchecked(check, REQUEST_REASON)),
    ];
  }
}

function checksOf(exceptions: readonly DescribedException[]): readonly Check[] {
  const totals = groupExceptions(exceptions.map((it) => ({ ...it, count: 1 }))).map(({ total }) => total);
  const details = totals.slice(0, EXCEPTION_KINDS_MAX).map(({ count, hasOtherTexts, ...exception }) => {
    const times = `${formatCount(count, "time")}${hasOtherTexts ? ", with different messages" : ""}`;
    return count === 1 ? exceptionText(exception) : `${exceptionText(exception)} (${times})`;
  });
  const others = sumOf(totals.slice(EXCEPTION_KINDS_MAX), ({ count }) => count);
  return [...details, ...(others > 0 ? [formatCount(others, "other exception")] : [])].map((detail) => ({
    name: NAME,
    ok: false,
    detail,
  }));
}
