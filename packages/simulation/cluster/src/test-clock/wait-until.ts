// A test's `until`. A plain condition is polled. An async one makes calls, during which the clock cannot jump, so it is checked only
// when its answer may have changed, and at growing intervals for changes that cannot be seen from here.
import { LOOK_INTERVAL_MS } from "../simulated/limits.ts";
import type { SimCluster } from "../simulated/sim-cluster.ts";
import { ASYNC_LOOK_SHARE } from "./limits.ts";
import type { TestTime } from "./test-time.ts";

interface Subject {
  readonly cluster: SimCluster;
  readonly testTime: TestTime | null;
}

type Answer = boolean | PromiseLike<boolean>;

interface Check {
  readonly answer: Answer;
  /** Counters from when it began. */
  readonly before: {
    readonly actions: number | undefined;
    readonly applied: number;
    readonly timers: number | undefined;
  };
}

/**
 * @returns whether `isDone` became true within `withinMs`
 * @throws whatever `isDone` throws
 */
export async function waitUntil(isDone: () => Answer, withinMs: number, subject: Subject): Promise<boolean> {
  const { cluster, testTime } = subject;
  const time = testTime ?? cluster.time;
  const startMs = time.clock.now();
  const findLeftMs = (): number => startMs + withinMs - time.clock.now();
  for (;;) {
    // The first answer that is not plainly false ends the polling.
    let check = undefined as Check | undefined;
    const isAnswered = (): boolean => {
      check ??= startCheck(isDone, subject);
      return check !== undefined;
    };
    await time.until(isAnswered, findLeftMs());
    const isLast = findLeftMs() <= 0;
    if (await check?.answer) {
      return true;
    }
    if (check === undefined || isLast) {
      return false;
    }
    const intervalMs = Math.max(LOOK_INTERVAL_MS, Math.round((time.clock.now() - startMs) * ASYNC_LOOK_SHARE));
    await time.until(watchChanges(check.before, subject), Math.min(intervalMs, findLeftMs()));
  }
}

/** Undefined if the condition is plainly false. */
function startCheck(isDone: () => Answer, { cluster, testTime }: Subject): Check | undefined {
  const actions = testTime?.detector.actions;
  let answer: Answer;
  try {
    answer = isDone();
  } catch (error) {
    // It must not reach the simulation, which is polling.
    answer = Promise.reject(error);
  }
  return answer
    ? { answer, before: { actions, applied: countApplied(cluster), timers: testTime?.clock.timersFired } }
    : undefined;
}

/** A timer counts only for a condition that made no KV call. Otherwise every tick of an interval would cost one. */
function watchChanges(before: Check["before"], { cluster, testTime }: Subject): () => boolean {
  const followsTimers = testTime?.detector.actions === before.actions;
  return () =>
    (followsTimers && testTime?.clock.timersFired !== before.timers) || countApplied(cluster) !== before.applied;
}

function countApplied({ replicas }: SimCluster): number {
  return replicas.reduce((sum, { briefStatus }) => sum + briefStatus.appliedIndex, 0);
}
