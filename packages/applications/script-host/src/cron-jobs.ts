// The application's Deno.cron jobs. Every copy registers a job, and one copy runs it.
import { type CronClock, type CronJob, parseCronJob, runOnSchedule } from "@kvorum/host";
import { outsideScript, scriptContext } from "./context.ts";

interface Registration extends CronJob {
  /** Undefined outside a copy. */
  readonly region: string | undefined;
}

interface Entry {
  readonly registrations: [Registration, ...Registration[]];
  /** The wall time from which it was on its schedule; null before the load. */
  scheduledAtMs: number | null;
  hasStarted: boolean;
}

export interface CronJobState extends Pick<CronJob, "name" | "nextAfter">, Readonly<Omit<Entry, "registrations">> {
  /** Whether the application has aborted its signal in every copy. */
  readonly isStopped: boolean;
}

export interface CronRun extends CronClock {
  readonly primaryRegion: () => string;
  /** Runs one attempt, and rejects if it fails. The retries have the same id. */
  readonly attempt: (
    job: { name: string; region: string | undefined; id: object; backoffMs: readonly number[] },
    work: () => unknown,
  ) => Promise<void>;
}

export class CronJobs {
  readonly #jobs = new Map<string, Entry>();
  #run: CronRun | undefined;

  get states(): readonly CronJobState[] {
    return [...this.#jobs.values()].map(({ registrations, ...state }) => {
      const [{ name, nextAfter }] = registrations;
      return { ...state, name, nextAfter, isStopped: registrations.every(({ signal }) => signal?.aborted) };
    });
  }

  /** @throws TypeError — as Deno.cron does */
  add(parameters: readonly unknown[]): void {
    const registration = { ...parseCronJob(parameters), region: scriptContext.getStore()?.copy?.region };
    const known = this.#jobs.get(registration.key);
    if (known !== undefined) {
      known.registrations.push(registration);
      return;
    }
    const entry: Entry = { registrations: [registration], scheduledAtMs: null, hasStarted: false };
    this.#jobs.set(registration.key, entry);
    const run = this.#run;
    if (run !== undefined) {
      void outsideScript(() => runInPrimaryCopy(entry, run));
    }
  }

  start(run: CronRun): void {
    this.#run = run;
    for (const entry of this.#jobs.values()) {
      void runInPrimaryCopy(entry, run);
    }
  }
}

function runInPrimaryCopy(entry: Entry, run: CronRun): Promise<void> {
  const { registrations } = entry;
  entry.scheduledAtMs = run.wallNowMs();
  return runOnSchedule(registrations[0], run, (id) => {
    const active = registrations.filter(({ signal }) => !signal?.aborted && !run.ended.aborted);
    const chosen = active.find(({ region }) => region === run.primaryRegion()) ?? active[0];
    entry.hasStarted ||= chosen !== undefined;
    return chosen?.inContext(() =>
      run.attempt(
        { name: chosen.name, region: chosen.region, id, backoffMs: registrations[0].backoffMs },
        chosen.handler,
      ),
    );
  });
}
