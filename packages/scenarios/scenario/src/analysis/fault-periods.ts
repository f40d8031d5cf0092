// When a fault explains a failed call: from its injection until shortly after the last region has caught up.
import type { Measured } from "@kvorum/report";
import type { FailedCall } from "@kvorum/script-host";
import { RECOVERY_GRACE_MS } from "../limits.ts";

export class FaultPeriods {
  /** On the run's clock. */
  readonly #periods: readonly { readonly fromMs: number; readonly toMs: number }[];

  /** @param run.hasEarlierFaults whether the cluster had faults before the run, which outlast it */
  constructor(
    { faults, recoveries = [] }: Pick<Measured, "faults" | "recoveries">,
    run: { readonly originAtMs: number; readonly hasEarlierFaults: boolean },
  ) {
    const injected = faults.flatMap(({ kind, atMs, endedAtMs, failure }, i) => {
      const catchUpsMs = recoveries.filter(({ fault }) => fault === i).map(({ catchUpMs }) => catchUpMs ?? Infinity);
      const toMs = (endedAtMs ?? Infinity) + Math.max(0, ...catchUpsMs) + RECOVERY_GRACE_MS;
      return kind === "heal" || failure !== null ? [] : { fromMs: run.originAtMs + atMs, toMs: run.originAtMs + toMs };
    });
    this.#periods = run.hasEarlierFaults ? [{ fromMs: -Infinity, toMs: Infinity }] : injected;
  }

  /** Whether any of the calls was in flight during a fault or its recovery. */
  explainAny(calls: readonly FailedCall[]): boolean {
    return calls.some(({ sentAtMs, endedAtMs }) =>
      this.#periods.some(({ fromMs, toMs }) => sentAtMs <= toMs && fromMs <= endedAtMs),
    );
  }
}
