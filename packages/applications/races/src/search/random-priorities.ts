// Random schedulers that reach deep races far more often than uniform choices do.
import type { Prng } from "@kvorum/base";
import { conflicts } from "../model/footprint.ts";
import type { Chooser, Option, Task } from "../run/trace.ts";

const PCT_DEMOTIONS_MAX = 3;

/** Partial order sampling (Yuan et al., CAV 2018): each task has a priority, redrawn when a conflicting task is performed. */
export function partialOrderSampling(prng: Prng): Chooser {
  const priorities = new Map<string, number>();
  return withRandomAnswers(prng, (tasks) => {
    const chosen = highest(tasks, ({ id }) => id, priorities, prng);
    for (const { id, footprint } of tasks) {
      if (conflicts(footprint, tasks[chosen]?.footprint ?? footprint)) {
        priorities.delete(id);
      }
    }
    return chosen;
  });
}

/** PCT (Burckhardt et al., ASPLOS 2010): each actor has a priority, and the running one is demoted at a few random steps. */
export function probabilisticConcurrencyTesting(prng: Prng, expectedChoices: number): Chooser {
  const priorities = new Map<string, number>();
  const demotions = Array.from({ length: prng.integer(1, PCT_DEMOTIONS_MAX) }, () => prng.integer(0, expectedChoices));
  let choices = 0;
  return withRandomAnswers(prng, (tasks) => {
    const chosen = highest(tasks, ({ actor }) => actor, priorities, prng);
    if (demotions.includes(choices++)) {
      priorities.set(tasks[chosen]?.actor ?? "", -choices);
    }
    return chosen;
  });
}

/** The rate of deviating answers varies by run: some bugs need one early fault, others several stale reads. */
function withRandomAnswers(prng: Prng, chooseTask: (tasks: readonly Task[]) => number): Chooser {
  const rate = prng.float() ** 2 * 0.6;
  return (options: readonly Option[]) => {
    const tasks = options.map(({ task }) => task).filter((task) => task !== undefined);
    if (tasks.length > 0) {
      return chooseTask(tasks);
    }
    return prng.float() < rate ? prng.integer(1, options.length - 1) : 0;
  };
}

function highest(
  tasks: readonly Task[],
  keyOf: (task: Task) => string,
  priorities: Map<string, number>,
  prng: Prng,
): number {
  let best = 0;
  let bestPriority = Number.NEGATIVE_INFINITY;
  tasks.forEach((task, i) => {
    const priority = priorities.getOrInsertComputed(keyOf(task), () => prng.float());
    if (priority > bestPriority) {
      best = i;
      bestPriority = priority;
    }
  });
  return best;
}
