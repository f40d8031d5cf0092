// The reads of a replayed request that are not strong. They show an edit that was made after the recording.
import type { SavedRead } from "@kvorum/preload/recording";
import { writtenKeyNameOf } from "../races/key-names.ts";
import { framesOf, type Step } from "../run/trace.ts";

export function weakReadsOf(steps: readonly Step[]): readonly Omit<SavedRead, "route">[] {
  const reads = steps.flatMap((step) => {
    const { action } = step.task;
    if (action.kind !== "call" || action.operation.kind !== "read" || action.operation.consistency.level === "strong") {
      return [];
    }
    const { ranges, consistency } = action.operation;
    const [site = "an unknown line", caller] = framesOf(step);
    const maxStalenessMs = consistency.level === "bounded" ? consistency.maxStalenessMs : undefined;
    return ranges.map(({ start }) => ({
      key: writtenKeyNameOf(start),
      site,
      caller,
      level: consistency.level,
      maxStalenessMs,
    }));
  });
  return [...new Map(reads.map((read) => [JSON.stringify(read), read])).values()];
}
