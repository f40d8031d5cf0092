// A test's `until`. A plain condition is polled. An async one makes calls, during which the clock cannot jump, so it is checked only
// when its answer may have changed, and at growing intervals for changes that cannot be seen from here.

import type { SimCluster } from "@kvorum/sim-cluster";
import { LOOK_INTERVAL_MS } from "@kvorum/sim-cluster/internals";

/** An async condition is checked again after this share of the time waited so far. A month then takes about 200 checks. */
const ASYNC_LOOK_SHARE = 0.1;

import type { TestTime } from "./test-time.ts";

interface Subject {
  readonly cluster: SimCluster;
  readonly testTime: TestTime | null;
}

type Answer = boolean | PromiseLike<boolean>;

/** An evaluation of the condition that was not plainly false. */
interface Check {
  readonly answer: Answer;
  /** Call it once the answer is known. @returns a function that tells whether the answer may have changed */
  readonly watchChanges: () => () => boolean;
}

/**
 * @returns whether `isDone` became true within `withinMs`
 * @throws whatever `isDone` throws
 */
export async function waitUntil(isDone: () => Answer, withinMs: number, subject: Subject): Promise<boolean> {
  const time = timeOf(subject);
  const startMs = time.clock.now();
  const findLeftMs = (): number => startMs + withinMs - time.clock.now();
  for (;;) {
    const check = await pollForCheck(isDone, findLeftMs(), subject);
    const isLast = findLeftMs() <= 0;
    if (await check?.answer) {
      return true;
    }
    if (check === undefined || isLast) {
      return false;
    }
    const intervalMs = Math.max(LOOK_INTERVAL_MS, Math.round((time.clock.now() - startMs) * ASYNC_LOOK_SHARE));
    await time.until(check.watchChanges(), Math.min(intervalMs, findLeftMs()));
  }
}

/** Undefined if the condition is plainly false until `withinMs` has passed. */
async function pollForCheck(isDone: () => Answer, withinMs: number, subject: Subject): Promise<Check | undefined> {
  let check: Check | undefined;
  const hasCheck = (): boolean => {
    check ??= startCheck(isDone, subject);
    return check !== undefined;
  };
  await timeOf(subject).until(hasCheck, withinMs);
  return check;
}

/** Undefined if the condition is plainly false. */
function startCheck(isDone: () => Answer, { cluster, testTime }: Subject): Check | undefined {
  const hasMadeCall = watchCounter(() => testTime?.detector.actions);
  const answer = evaluate(isDone);
  if (!answer) {
    return undefined;
  }
  const hasAppliedWrite = watchCounter(() => countApplied(cluster));
  const hasTimerFired = watchCounter(() => testTime?.clock.timersFired);
  // A timer counts only for a condition that made no KV call. Otherwise every tick of an interval would cost one.
  const watchChanges: Check["watchChanges"] = () =>
    hasMadeCall() ? hasAppliedWrite : () => hasTimerFired() || hasAppliedWrite();
  return { answer, watchChanges };
}

/** An exception must not reach the simulation, which is polling. */
function evaluate(isDone: () => Answer): Answer {
  try {
    return isDone();
  } catch (error) {
    return Promise.reject(error);
  }
}

/** @returns a function that tells whether the counter has changed since now */
function watchCounter(read: () => number | undefined): () => boolean {
  const before = read();
  return () => read() !== before;
}

function timeOf({ cluster, testTime }: Subject): TestTime | SimCluster["time"] {
  return testTime ?? cluster.time;
}

function countApplied({ replicas }: SimCluster): number {
  return replicas.reduce((sum, { briefStatus }) => sum + briefStatus.appliedIndex, 0);
}
