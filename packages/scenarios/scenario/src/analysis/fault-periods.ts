// When a fault may have effects: from its injection until shortly after the replicas have caught up.
import type { Measured } from "@kvorum/report";

/** Calls may fail for this long after the replicas have caught up from a fault, in ms: an election takes up to 3 s, and a reconnect 2 s. */
const RECOVERY_GRACE_MS = 5_000;

export type Faults = Pick<Measured, "faults" | "recoveries">;

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Times are since the start of the load.
 * @param region whose catch-up counts; otherwise that of the slowest
 */
export function faultPeriodsOf(
  { faults, recoveries = [] }: Faults,
  { graceMs, region }: { readonly graceMs: number; readonly region?: string | undefined },
): readonly (Period & { readonly fault: number })[] {
  return faults.flatMap(({ kind, atMs, endedAtMs, failure }, fault) => {
    const catchUpsMs = recoveries
      .filter((it) => it.fault === fault && (region ?? it.region) === it.region)
      .map(({ catchUpMs }) => catchUpMs ?? Infinity);
    const toMs = (endedAtMs ?? Infinity) + Math.max(0, ...catchUpsMs) + graceMs;
    return kind === "heal" || failure !== null ? [] : { fault, fromMs: atMs, toMs };
  });
}

/** The times at which a fault explains a failed call. */
export class FaultPeriods {
  readonly #periods: readonly Period[];
  readonly #originAtMs: number;

  /** @param run.hasEarlierFaults whether the cluster had faults before the run, which outlast it */
  constructor(report: Faults, run: { readonly originAtMs: number; readonly hasEarlierFaults: boolean }) {
    this.#originAtMs = run.originAtMs;
    this.#periods = run.hasEarlierFaults
      ? [{ fromMs: -Infinity, toMs: Infinity }]
      : faultPeriodsOf(report, { graceMs: RECOVERY_GRACE_MS });
  }

  /** Whether any of the calls was in flight during a fault or its recovery. Times are on the run's clock. */
  explainAny(calls: readonly { readonly sentAtMs: number; readonly endedAtMs: number }[]): boolean {
    const originAtMs = this.#originAtMs;
    return calls.some(({ sentAtMs, endedAtMs }) =>
      this.#periods.some(({ fromMs, toMs }) => sentAtMs <= originAtMs + toMs && originAtMs + fromMs <= endedAtMs),
    );
  }
}
