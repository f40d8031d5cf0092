// The options that explore() and findRaces() share, and the errors that both report.
import { isError, KvorumError } from "@kvorum/base";
import { formatValue } from "./report/format-value.ts";
import type { RealWaits } from "./run/event-loop.ts";
import type { Failure } from "./run/trace.ts";

/** Real time without progress after which a run is stuck: well below the 5 s at which test runners give up. */
const STUCK_AFTER_MS_DEFAULT = 2_000;

export interface CommonOptions {
  /** The most schedules to run. Default: 1,000 for explore(), and 200 per pair for findRaces(). */
  readonly runs?: number | undefined;
  /** The seed of the random schedules. Default: 1. */
  readonly seed?: number | undefined;
  /** Real time without progress after which a run is stuck. Default: 2,000. */
  readonly stuckAfterMs?: number | undefined;
}

/** @throws KvorumError invalid_argument */
export function validateOptions(
  options: CommonOptions & { readonly timeMs?: number | undefined },
  otherNames: readonly string[],
): void {
  const names = ["runs", "seed", "stuckAfterMs", ...otherNames];
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined) {
    throw invalid(`unknown option ${JSON.stringify(unknown)}: expected one of ${names.join(", ")}`);
  }
  for (const [name, min] of [
    ["runs", 1],
    ["seed", 0],
    ["stuckAfterMs", 1],
    ["timeMs", 1],
  ] as const) {
    const value = options[name];
    if (value !== undefined && !(Number.isSafeInteger(value) && value >= min)) {
      throw invalid(`${name} must be an integer of at least ${min}: received ${formatValue(value)}`);
    }
  }
}

/** @throws KvorumError invalid_argument — not an object of functions */
export function functionsOf<F>(functions: Readonly<Record<string, F>>, what: string): readonly [string, F][] {
  const entries = typeof functions === "object" && functions !== null ? Object.entries(functions) : [];
  const wrong = entries.find(([, value]) => typeof value !== "function");
  if (entries.length === 0 || wrong !== undefined) {
    const found = wrong === undefined ? "found none" : `${wrong[0]} is not a function`;
    throw invalid(`${what} must be an object of functions, such as { pay: () => pay("ada") }: ${found}`);
  }
  return entries;
}

export function createWaits({ stuckAfterMs = STUCK_AFTER_MS_DEFAULT }: CommonOptions): RealWaits {
  return { stuckAfterMs, positions: new Map(), hasDeadlocked: false };
}

export function describeFailure(failure: Failure): string {
  if (failure.kind !== "error") {
    return failure.message;
  }
  return isError(failure.error) ? `${failure.error.name}: ${failure.error.message}` : formatValue(failure.error);
}

export function invalid(message: string): KvorumError {
  return new KvorumError("invalid_argument", message);
}
