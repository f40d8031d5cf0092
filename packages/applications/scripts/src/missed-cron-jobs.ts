// The cron jobs of which a run has no result. A gate that passes does not cover them, so the report names each one.
import type { MissedCronJob } from "@kvorum/report";
import { cronJobName, formatDate } from "@kvorum/scenario/internals";
import type { CronJobState } from "@kvorum/script-host";

/** Wall times, as the application sees them. */
export interface LoadDates {
  /** The run's start date; null on a real cluster. */
  readonly startAtMs: number | null;
  /** The end of the last phase. */
  readonly endAtMs: number;
}

const SECOND_MS = 1_000;

/** @param reported the names of the jobs that have a result */
export function findMissedCronJobs(
  jobs: readonly CronJobState[],
  reported: readonly string[],
  dates: LoadDates,
): readonly MissedCronJob[] {
  return jobs
    .filter(({ name, hasStarted }) => !hasStarted || !reported.includes(cronJobName(name)))
    .map((job) => ({ name: job.name, dueAt: null, startDate: null, ...explain(job, dates) }));
}

function explain(
  { hasStarted, isStopped, scheduledAtMs, nextAfter }: CronJobState,
  { startAtMs, endAtMs }: LoadDates,
): Pick<MissedCronJob, "reason"> & Partial<MissedCronJob> {
  if (hasStarted || isStopped) {
    return { reason: hasStarted ? "unfinished" : "stopped" };
  }
  if (scheduledAtMs === null || scheduledAtMs >= endAtMs) {
    return { reason: "registered_late" };
  }
  const dueAtMs = nextAfter(scheduledAtMs);
  if (dueAtMs === null) {
    return { reason: "never_due" };
  }
  const due = { reason: "not_due", dueAt: formatDate(dueAtMs) } as const;
  if (startAtMs === null) {
    return due;
  }
  // The load of another seed starts a little earlier or later, so the job is put in the middle.
  const lengthMs = endAtMs - scheduledAtMs;
  const stepMs = lengthMs >= 4 * SECOND_MS ? SECOND_MS : 1;
  const leadMs = Math.round((scheduledAtMs + lengthMs / 2 - startAtMs) / stepMs) * stepMs;
  return { ...due, startDate: formatDate(dueAtMs - leadMs) };
}

export function missedCronJobWarning({ name, reason, dueAt, startDate }: MissedCronJob): string {
  const remedy =
    startDate === null
      ? "A real cluster cannot start at another date: with --on sim, the report gives a start date that runs the job."
      : `To run it, add --set startDate=${startDate}, or give the scenario that startDate.`;
  const texts: Readonly<Record<MissedCronJob["reason"], string>> = {
    not_due: `did not run: it is next due at ${dueAt}. ${remedy}`,
    never_due: "did not run: its schedule has no further date.",
    stopped: "did not run: the application aborted its signal.",
    registered_late: "did not run: it was registered after the load.",
    unfinished: "has no result: the run ended before the job did. Make the load longer.",
  };
  return `The cron job ${JSON.stringify(name)} ${texts[reason]}`;
}
