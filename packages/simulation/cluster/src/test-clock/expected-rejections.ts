// Keeps the errors that a close causes in background work from being reported as unhandled rejections. Code that awaits the work still
// gets them. Handling a call's own promise would not do: the rejection that is reported is that of the application's function.
import process from "node:process";
import { runInThisContext } from "node:vm";
import { KvorumError } from "@kvorum/base";
import { interceptCalls } from "@kvorum/host";
import { BadResource } from "@kvorum/sdk";

const EXPECTED = new WeakSet<object>();
/** Node warns if one of these gets a handler later, as in a teardown. */
const UNREPORTED_PROMISES = new WeakSet<object>();
let expectsRefusals = false;
let isFiltering = false;

export function expectRejection(error: unknown): void {
  EXPECTED.add(Object(error));
  filterRejections();
}

/** Work that continues after a close may call again, as in a `finally`. Its closed handle then throws without reaching the cluster. */
export function expectRefusedCalls(isExpected: boolean): void {
  expectsRefusals = isExpected;
  if (isExpected) {
    filterRejections();
  }
}

/** An application may wrap the error. */
function isExpected(reason: unknown): boolean {
  const errors = new Set([reason]);
  for (const error of errors) {
    errors.add(Object(error).cause);
  }
  return [...errors].some((error) => EXPECTED.has(Object(error)) || (expectsRefusals && isRefusal(error)));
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
