// A job of Deno.cron: its arguments, its schedule and its retries, on any clock.
import { AsyncLocalStorage } from "node:async_hooks";
import { CRON_SLEEP_MS_MAX } from "../limits.ts";
import { parseCronSchedule } from "./cron-schedule.ts";

/** The delays before the retries of a failed cron job, as in Deno. */
const CRON_BACKOFF_MS: readonly number[] = [100, 1_000, 5_000, 30_000, 60_000];

export interface CronJob {
  readonly name: string;
  /** The same for two calls with the same name and schedule. */
  readonly key: string;
  readonly nextAfter: (wallMs: number) => number | null;
  readonly backoffMs: readonly number[];
  readonly signal: AbortSignal | undefined;
  readonly handler: () => unknown;
  /** Runs a function in the async context that registered the job. */
  readonly inContext: ReturnType<typeof AsyncLocalStorage.snapshot>;
}

export interface CronClock {
  readonly ended: AbortSignal;
  readonly wallNowMs: () => number;
  /** Returns early when `ended` is aborted. */
  readonly sleep: (durationMs: number) => Promise<void>;
}

/** @throws TypeError — as Deno.cron does */
export function parseCronJob([name, schedule, ...rest]: readonly unknown[]): CronJob {
  const handler = rest.find((given) => typeof given === "function");
  if (typeof name !== "string" || handler === undefined) {
    throw new TypeError("Deno.cron takes a name, a schedule and a handler");
  }
  const { backoffSchedule = CRON_BACKOFF_MS, signal } = Object(rest.find((given) => typeof given === "object"));
  return {
    name,
    key: JSON.stringify([name, schedule]),
    nextAfter: parseCronSchedule(schedule),
    backoffMs: backoffSchedule,
    signal,
    handler: () => handler(),
    inContext: AsyncLocalStorage.snapshot(),
  };
}

/**
 * As in Deno, a time is skipped if the job is still running then.
 * @param attempt rejects if it fails. The retries of one scheduled time get the same id
 */
export async function runOnSchedule(
  job: CronJob,
  clock: CronClock,
  attempt: (id: object) => Promise<void> | undefined,
): Promise<void> {
  let dueAtMs = job.nextAfter(clock.wallNowMs());
  while (dueAtMs !== null && !clock.ended.aborted) {
    await clock.sleep(Math.min(dueAtMs - clock.wallNowMs(), CRON_SLEEP_MS_MAX));
    if (clock.wallNowMs() >= dueAtMs) {
      await runWithRetries(job, clock, attempt);
      dueAtMs = job.nextAfter(clock.wallNowMs());
    }
  }
}

async function runWithRetries(
  { backoffMs }: CronJob,
  clock: CronClock,
  attempt: (id: object) => Promise<void> | undefined,
): Promise<void> {
  const id = {};
  for (const delayMs of [...backoffMs, 0]) {
    try {
      return await attempt(id);
    } catch {
      await clock.sleep(delayMs);
    }
  }
}
