// Keeps the errors that a cluster's close causes from being reported as unhandled rejections. Code that awaits a call still gets its
// error. Handling a call's own promise would not do: the rejection that is reported is that of the application's function.
import process from "node:process";
import { runInThisContext } from "node:vm";
import { KvorumError } from "@kvorum/base";
import { interceptCalls } from "@kvorum/host";
import { nextIteration } from "@kvorum/runtime";
import { BadResource } from "@kvorum/sdk";

const EXPECTED = new WeakSet<object>();
/** Node warns if one of these gets a handler later, as in a teardown. */
const UNREPORTED_PROMISES = new WeakSet<object>();
/** The end of each period in which refused calls are expected. */
const REFUSAL_PERIODS = new Set<Promise<void>>();
let isFiltering = false;

export function expectRejection(error: unknown): void {
  EXPECTED.add(Object(error));
  filterRejections();
}

/**
 * Work that continues after a close may call again, as in a `finally`. Its closed handle then throws without reaching the cluster.
 * That is expected only until the runtime has reported the rejections of this tick, so that no mistake of a later test is hidden.
 */
export function expectRefusalsAfter(closing: AbortSignal): void {
  if (!closing.aborted) {
    return;
  }
  filterRejections();
  const ended: Promise<void> = nextIteration()
    .then(nextIteration)
    .then(() => void REFUSAL_PERIODS.delete(ended));
  REFUSAL_PERIODS.add(ended);
}

/** Resolves when refused calls are reported again. */
export async function endOfExpectedRefusals(): Promise<void> {
  await Promise.all(REFUSAL_PERIODS);
}

/** An application may wrap the error. */
function isExpected(reason: unknown): boolean {
  const errors = new Set([reason]);
  for (const error of errors) {
    errors.add(Object(error).cause);
  }
  return [...errors].some((error) => EXPECTED.has(Object(error)) || (REFUSAL_PERIODS.size > 0 && isRefusal(error)));
}

function isRefusal(error: unknown): boolean {
  return error instanceof BadResource || (error instanceof KvorumError && error.code === "cluster_not_found");
}

function filterRejections(): void {
  if (isFiltering) {
    return;
  }
  isFiltering = true;
  if ("deno" in process.versions) {
    const filter = (event: Event): void => {
      if (isExpected(Reflect.get(event, "reason"))) {
        event.preventDefault();
        event.stopImmediatePropagation();
      }
    };
    (globalThis as unknown as EventTarget).addEventListener("unhandledrejection", filter, { capture: true });
    return;
  }
  // A listener could not keep the event from that of the test runner. Jest gives its tests a copy of `process`.
  interceptCalls(() => true)(runInThisContext("process"), "emit", (_, { values: [event, first, second], real }) => {
    if (event === "unhandledRejection" && isExpected(first)) {
      UNREPORTED_PROMISES.add(Object(second));
      return true;
    }
    return (event === "rejectionHandled" && UNREPORTED_PROMISES.has(Object(first))) || real();
  });
}
