// What the order of a run's KV calls shows by itself, whatever their values.
import { conflicts, type Footprint } from "../model/footprint.ts";
import { attemptedMutationsOf, hasEnqueued, type Step } from "../run/trace.ts";

/** Conflict serializability: the actors can be ordered so that each call sees the same writes as when they run one at a time. */
export function isSerializable(steps: readonly Step[]): boolean {
  const successors = new Map(steps.map(({ task }) => [task.actor, new Set<string>()]));
  for (const [at, later] of steps.entries()) {
    const { actor, action } = later.task;
    for (const earlier of steps.slice(0, at).filter(({ task }) => task.actor !== actor)) {
      const mayHaveSent = action.kind === "start" && action.message !== undefined && hasEnqueued(earlier);
      if (mayHaveSent || !commute(earlier, later)) {
        successors.get(earlier.task.actor)?.add(actor);
      }
    }
  }
  // The graph has no cycle if removing the actors without successors empties it.
  for (let size = -1; size !== successors.size;) {
    size = successors.size;
    for (const [actor, own] of successors) {
      if (![...own].some((other) => successors.has(other))) {
        successors.delete(actor);
      }
    }
  }
  return successors.size === 0;
}

/** Two sums commute, as those of a request counter do. */
function commute(one: Step, other: Step): boolean {
  const withoutSums = (step: Step): Footprint => {
    const { reads, writes } = step.task.footprint;
    return { reads, writes: writes.filter((_, i) => attemptedMutationsOf(step)[i]?.kind !== "sum") };
  };
  return !conflicts(withoutSums(one), other.task.footprint) && !conflicts(one.task.footprint, withoutSums(other));
}

/** Whether one actor had two conflicting calls in flight together. @param steps of the whole run */
export function hasParallelConflict(steps: readonly Step[]): boolean {
  return steps.some(({ task }, at) =>
    steps
      .slice(task.sinceStep, at)
      .some((other) => other.task.actor === task.actor && conflicts(other.task.footprint, task.footprint)),
  );
}
