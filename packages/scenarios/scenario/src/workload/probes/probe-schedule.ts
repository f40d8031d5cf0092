// Starts probes open loop, at a fixed interval within the selected phases.

import type { ClusterClock } from "@kvorum/cluster";
import type { PlacedPhase } from "../../run-plan.ts";

/** The load during which probes run. */
export interface ProbeSchedule {
  readonly plan: { readonly phases: readonly PlacedPhase[] };
  /** The start of the load, by the cluster's clock. */
  readonly originAtMs: number;
  /** In a sampled run, the schedule follows this clock, and the probes in the time that it skips are left out. */
  readonly scenarioClock?: ClusterClock | undefined;
}

export interface ProbesOptions extends ProbeSchedule {
  readonly clock: ClusterClock;
  readonly signal: AbortSignal;
  readonly everyMs: number;
  readonly isProbed: (phase: PlacedPhase) => boolean;
  /** Never rejects. @param number counts from 0 over all phases */
  readonly probe: (number: number) => Promise<void>;
}

/** Ends when the last probe has. */
export async function runProbes({
  originAtMs,
  clock,
  scenarioClock,
  signal,
  probe,
  ...options
}: ProbesOptions): Promise<void> {
  const underWay: Promise<void>[] = [];
  for (const atMs of probeTimes(options)) {
    const isSkipped = (): boolean => (scenarioClock?.nowMs() ?? 0) > originAtMs + atMs + 1;
    if (!isSkipped()) {
      await (scenarioClock ?? clock).sleepUntil(originAtMs + atMs, signal);
    }
    if (signal.aborted) {
      break;
    }
    if (!isSkipped()) {
      underWay.push(probe(underWay.length));
    }
  }
  await Promise.all(underWay);
}

function* probeTimes({
  plan,
  everyMs,
  isProbed,
}: Pick<ProbesOptions, "plan" | "everyMs" | "isProbed">): Generator<number> {
  for (const phase of plan.phases.filter(isProbed)) {
    for (let sinceMs = 0; sinceMs < phase.durationMs; sinceMs += everyMs) {
      yield phase.fromMs + sinceMs;
    }
  }
}
