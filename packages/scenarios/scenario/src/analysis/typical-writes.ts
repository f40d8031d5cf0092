// Selects writes of typical latency as candidates for the diagram of a representative write.
//
// A leader loses its traces when it crashes, so some candidates will have none. The candidates are therefore spread over
// the whole run. Taking the latest writes instead would find complete traces, but their latency may not be typical.
import { medianOf } from "@kvorum/measurements";
import { SPACE_TIME_CANDIDATES } from "../limits.ts";
import { type AcknowledgedWrites, type Acknowledgement, indexOf } from "../recording/acknowledged-writes.ts";
import type { PlacedPhase } from "../run-plan.ts";

/** Candidates come from this many newest entries: half of the traces that a node keeps. */
const SPACE_TIME_RECENT_ENTRIES = 4_000;

export interface TypicalWritesOptions {
  readonly writes: Pick<AcknowledgedWrites, "all" | "lastIndex">;
  readonly plan: { readonly phases: readonly PlacedPhase[] };
  /** The start of the load, by the cluster's clock. */
  readonly originAtMs: number;
}

/**
 * Splits the recorded writes that nodes still have traces of into equal groups, and takes from each the one closest to
 * the overall median latency. The closest comes first.
 */
export function typicalWrites({ writes, plan, originAtMs }: TypicalWritesOptions): readonly Acknowledgement[] {
  const recorded = writes.all.filter(({ ackedAtMs }) => isRecorded(plan.phases, ackedAtMs - originAtMs));
  const medianMs = medianOf(recorded.map(latencyMsOf)) ?? 0;
  const distanceMs = (write: Acknowledgement): number => Math.abs(latencyMsOf(write) - medianMs);
  const byDistance = (a: Acknowledgement, b: Acknowledgement): number => distanceMs(a) - distanceMs(b);
  const recent = recorded.filter(
    ({ versionstamp }) => indexOf(versionstamp) > writes.lastIndex - SPACE_TIME_RECENT_ENTRIES,
  );
  const sliceLength = Math.max(1, Math.ceil(recent.length / SPACE_TIME_CANDIDATES));
  return Array.from({ length: Math.ceil(recent.length / sliceLength) }, (_, i) =>
    recent.slice(i * sliceLength, (i + 1) * sliceLength).sort(byDistance),
  )
    .flatMap(([nearest]) => (nearest === undefined ? [] : [nearest]))
    .sort(byDistance);
}

function isRecorded(phases: readonly PlacedPhase[], sinceStartMs: number): boolean {
  return phases.findLast(({ fromMs }) => fromMs <= sinceStartMs)?.recorded === true;
}

function latencyMsOf({ sentAtMs, ackedAtMs }: Acknowledgement): number {
  return ackedAtMs - sentAtMs;
}
