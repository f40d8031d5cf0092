// Draws an application that is idle but for its timers and cron jobs, and the waits of a test that lets up to three days pass.
//
// Periods and waits are multiples of one unit, so that many timers are due at once, and at the end of a wait.
import { createPrng, type Prng } from "@kvorum/base";

const MINUTE_MS = 60_000;
const UNITS_MS = [1_000, 10_000, MINUTE_MS, 10 * MINUTE_MS, 60 * MINUTE_MS];
const CRON_MINUTES = [1, 2, 5, 15, 30, 60, 180, 720, 1_440];

/** What a task does each time, with the most runs that it may have: the slower, the fewer. */
const RUNS_MAX = {
  nothing: 2_000,
  immediates: 100,
  write: 20,
  enqueue: 6,
  file: 20,
  fetch: 12,
  "slow fetch": 3,
  worker: 3,
  "sleeping mock": 40,
  "sleeping mock, then fetch": 12,
  "overlapping fetches": 3,
  "silent mock": 3,
};
export type Effect = keyof typeof RUNS_MAX;

export interface Task {
  readonly kind: "interval" | "timeout" | "sleeps" | "cron";
  readonly everyMs: number;
  readonly effect: Effect;
  /** How long its mock of `fetch` sleeps: less than the timeout, more, or until after the next run has begun. */
  readonly mockSleepMs: number;
  /** When another timer stops it, if ever. */
  readonly stopAtMs: number | null;
}

export interface Application {
  readonly topology: string;
  readonly startDate: string;
  readonly tasks: readonly Task[];
  /** When each wait ends, since the start. */
  readonly waitsEndAtMs: readonly number[];
  /** A mock that is installed after routeOpenKv() replaces the `fetch` that kvorum has put in place. */
  readonly installsMock: "before the routing" | "after the routing";
  /** Null: the tasks are stopped, and their calls end. Otherwise the cluster closes at a tick that writes. */
  readonly close: { readonly by: "close" | "await using"; readonly isCutOff: boolean } | null;
}

export function drawApplication(seed: number): Application {
  const random = createPrng(seed, "idle application");
  const unitMs = pick(random, UNITS_MS);
  const units = unitMs === 1_000 ? 12 * random.integer(20, 150) : 12 * random.integer(2, 6);
  const ends = Array.from({ length: random.integer(0, 3) }, () => 6 * random.integer(1, units / 6));
  const tasks = Array.from({ length: random.integer(2, 6) }, () => drawTask(random, unitMs, units));
  const close = pick(random, [null, { by: pick(random, ["close", "await using"]), isCutOff: random.float() < 0.4 }]);
  const lastTick: Task = {
    kind: pick(random, ["interval", "sleeps"]),
    effect: "write",
    everyMs: (units * unitMs) / random.integer(1, 4),
    mockSleepMs: 0,
    stopAtMs: null,
  };
  return {
    topology: pick(random, ["local", "local", "deploy", "us-east-1,eu-central-1"]),
    startDate: pick(random, ["2028-02-28T23:30:00Z", "2025-12-31T23:58:00Z", "1999-06-30T04:05:06.789Z"]),
    tasks: close === null ? tasks : [...tasks, lastTick],
    waitsEndAtMs: [...ends, units].map((it) => it * unitMs).sort((a, b) => a - b),
    installsMock: pick(random, ["before the routing", "before the routing", "after the routing"]),
    close,
  };
}

function drawTask(random: Prng, unitMs: number, units: number): Task {
  const kind = pick(random, ["interval", "interval", "timeout", "sleeps", "sleeps", "cron", "cron"]);
  const effect = pick(random, ["nothing", "fetch", "sleeping mock", ...(Object.keys(RUNS_MAX) as Effect[])]);
  const everyMsMin = (units * unitMs) / RUNS_MAX[effect];
  const periodsMs =
    kind === "cron"
      ? CRON_MINUTES.map((it) => it * MINUTE_MS)
      : [0.5, 1, 2, 3, 6, 12, 24, 60, 120, 300, 600].map((it) => it * unitMs);
  const everyMs = pick(random, periodsMs.filter((it) => it >= everyMsMin).slice(0, 2));
  return {
    kind,
    effect,
    everyMs,
    mockSleepMs: pick(random, [30, 130, 350, 1.5 * everyMs + 7]),
    stopAtMs: random.float() < 0.25 ? 6 * random.integer(1, units / 6) * unitMs : null,
  };
}

function pick<const T>(random: Prng, choices: readonly T[]): T {
  return choices[random.integer(0, choices.length - 1)] as T;
}
