// Waits for a script's jobs after the load. The messages that the last operations enqueued may fail, and an invariant may depend on them.
import { formatDuration } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import { allowForDelay } from "@kvorum/wan";
import type { JobRunner } from "./job-runner.ts";
import { FUNCTION_GRACE_MS, JOB_DELAYED_RETRY_MS_MAX, QUEUE_IDLE_MS } from "./limits.ts";
import type { PendingOperations } from "./pending-operations.ts";

/** @returns a warning if it gave up while handlers were running */
export async function drainQueues(
  { cluster: { clock, topology }, signal }: { readonly cluster: Cluster; readonly signal: AbortSignal },
  jobs: JobRunner,
  pending: readonly PendingOperations[],
): Promise<readonly string[]> {
  const startAtMs = clock.nowMs();
  const graceMs = allowForDelay(FUNCTION_GRACE_MS, topology.regions);
  let timeoutMs = graceMs;
  for (;;) {
    await clock.sleepUntil(clock.nowMs() + QUEUE_IDLE_MS, signal);
    // Taking the activity resets it, so it is taken from all of them.
    const activities = pending.map((it) => it.takeHandlerActivity());
    const isBusy = activities.includes(true);
    const { awaitsRetry, awaitsDelayedRetry } = jobs;
    if (signal.aborted || !(isBusy || awaitsRetry || awaitsDelayedRetry)) {
      return [];
    }
    timeoutMs = awaitsDelayedRetry ? graceMs + JOB_DELAYED_RETRY_MS_MAX : timeoutMs;
    if (clock.nowMs() >= startAtMs + timeoutMs) {
      return isBusy ? [busyQueuesWarning(timeoutMs)] : [];
    }
  }
}

function busyQueuesWarning(afterMs: number): string {
  return `Queue handlers were still running ${formatDuration(afterMs)} after the load, so the results and a teardown may have missed unfinished work.`;
}
