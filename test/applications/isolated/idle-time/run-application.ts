// Runs a drawn application on any clock and store, and records all that it sees.
import type { Application, Effect, Task } from "./draw-application.ts";

const MINUTE_MS = 60_000;
/** The application starts this long after a whole minute, so that no timer is due together with a cron job. */
const PHASE_MS = 250;
const MESSAGE_DELAY_MS = 45_000;
/** Shorter than any period. */
const TIMEOUT_MS = 200;

export type RealWork = "immediates" | "file" | "fetch" | "slow fetch" | "worker";

export interface Platform {
  now(): number;
  setTimeout(callback: () => void, delayMs: number): unknown;
  setInterval(callback: () => void, everyMs: number): unknown;
  clear(timer: unknown): void;
  /** Runs at every multiple of `everyMs` since 1970. */
  cron(name: string, everyMs: number, signal: AbortSignal, job: () => Promise<void>): void;
  /** Real work, which returns its input in capitals. */
  perform(work: RealWork, input: string): Promise<string>;
  /** Calls `fetch`, whose mock responds with the result of `answer`. */
  fetchFromMock(answer: () => Promise<string>): Promise<string>;
  set(key: string, value: string): Promise<unknown>;
  enqueue(message: string, delayMs: number): Promise<unknown>;
  listen(handler: (message: string) => Promise<unknown>): void;
  list(): Promise<Record<string, string>>;
  advance(durationMs: number): Promise<unknown>;
  /** From now on no call reaches the store. */
  cutOff(): void;
  close(by: NonNullable<Application["close"]>["by"]): Promise<void>;
  /** Ends a task with the error of a call that the close has failed. */
  leaveUnhandled(error: unknown): void;
}

export interface Recording {
  /** In order, each with its instant. The end of a KV call is not among them, since only a cluster takes time for it. */
  readonly events: readonly string[];
  /** After a close, the chains of writes that have ended, unless the store was cut off. */
  readonly data: Record<string, string>;
}

export async function runApplication(application: Application, given: Platform): Promise<Recording> {
  const { tasks, waitsEndAtMs, close } = application;
  let callsInFlight = 0;
  const count = (call: Promise<unknown>): Promise<unknown> => {
    callsInFlight += 1;
    return call.finally(() => callsInFlight--);
  };
  const platform: Platform = {
    ...given,
    set: (key, value) => count(given.set(key, value)),
    enqueue: (message, delayMs) => count(given.enqueue(message, delayMs)),
  };
  let isClosing = false;
  await platform.advance(MINUTE_MS - (platform.now() % MINUTE_MS) + PHASE_MS);
  const startMs = platform.now();
  const events: string[] = [];
  const see = (what: string): void => void events.push(`${platform.now() - startMs}: ${what}`);
  platform.listen(async (message) =>
    platform.set(message, await underTimeout(platform, platform.perform("fetch", message))),
  );
  const written: Record<string, string> = {};
  // How many calls are in flight depends on their latency.
  const errorsAtClose = new Set<string>();
  const fail = (name: string, error: unknown): void => {
    if (!isClosing) {
      see(`${name} fails: ${error}`);
      return;
    }
    errorsAtClose.add(`${platform.now() - startMs}: the close fails calls with ${Object(error).name}`);
    platform.setTimeout(() => see(`${name} retries after the close`), 1);
    platform.leaveUnhandled(error);
  };
  const stops = tasks.map((task, i) => {
    const stop = new AbortController();
    startTask(task, `task ${i}`, {
      platform,
      see,
      fail: (error) => fail(`task ${i}`, error),
      written,
      signal: stop.signal,
    });
    if (task.stopAtMs !== null) {
      platform.setTimeout(() => stop.abort(), task.stopAtMs);
    }
    return stop;
  });
  for (const atMs of waitsEndAtMs) {
    if (close?.isCutOff && atMs === waitsEndAtMs.at(-1) && platform.now() < startMs + atMs) {
      await platform.advance(startMs + atMs - 1 - platform.now());
      platform.cutOff();
    }
    await platform.advance(startMs + atMs - platform.now());
    see("a wait ends");
  }
  if (close !== null) {
    isClosing = true;
    await platform.close(close.by);
    events.push(...errorsAtClose, `${callsInFlight} calls have not settled`);
  }
  for (const stop of stops) {
    stop.abort();
  }
  if (close !== null) {
    return { events: [...events], data: close.isCutOff ? {} : written };
  }
  await platform.advance(2 * MESSAGE_DELAY_MS);
  return { events: [...events], data: await platform.list() };
}

interface TaskContext {
  readonly platform: Platform;
  readonly see: (what: string) => void;
  /** In an application, this would be an unhandled rejection. */
  readonly fail: (error: unknown) => void;
  readonly written: Record<string, string>;
  readonly signal: AbortSignal;
}

function startTask(task: Task, name: string, { platform, see, fail, written, signal }: TaskContext): void {
  const { kind, everyMs, effect } = task;
  let runs = 0;
  const writeTwice = async (key: string): Promise<void> => {
    await platform.set(key, "first");
    await platform.set(key, "second");
    written[key] = "second";
  };
  const run = async (): Promise<void> => {
    const key = `${name} run ${++runs}`;
    see(key);
    if (effect === "enqueue") {
      platform.enqueue(key, MESSAGE_DELAY_MS).catch(fail);
    } else if (effect === "write") {
      writeTwice(key).catch(fail);
    } else if (effect !== "nothing") {
      const answer = await underTimeout(platform, perform(platform, { ...task, effect }, key));
      see(answer);
      void (effect === "immediates" || platform.set(key, answer).catch(fail));
    }
  };
  let timer: unknown;
  signal.addEventListener("abort", () => timer !== undefined && platform.clear(timer));
  if (kind === "cron") {
    platform.cron(name, everyMs, signal, run);
  } else if (kind === "sleeps") {
    void (async () => {
      while (!signal.aborted) {
        await new Promise<void>((resolve) => {
          timer = platform.setTimeout(resolve, everyMs);
        });
        await run();
      }
    })();
  } else {
    timer = platform[kind === "interval" ? "setInterval" : "setTimeout"](run, everyMs);
  }
}

async function perform(
  platform: Platform,
  { effect, mockSleepMs }: Task & { readonly effect: Exclude<Effect, "nothing" | "write" | "enqueue"> },
  input: string,
): Promise<string> {
  const sleep = (): Promise<void> => new Promise((resolve) => platform.setTimeout(resolve, mockSleepMs));
  const fetchFromSleepingMock = (): Promise<string> =>
    platform.fetchFromMock(() => sleep().then(() => `${input} slept`));
  switch (effect) {
    case "sleeping mock":
      return await fetchFromSleepingMock();
    case "sleeping mock, then fetch":
      return await platform.fetchFromMock(() => sleep().then(() => platform.perform("fetch", input)));
    case "silent mock":
      return await platform.fetchFromMock(() => new Promise(() => {}));
    case "overlapping fetches": {
      const timed = (work: RealWork): Promise<string> =>
        platform.perform(work, input).then((it) => it + platform.now());
      return (await Promise.all([timed("slow fetch"), fetchFromSleepingMock(), timed("fetch")])).join();
    }
    default:
      return await platform.perform(effect, input);
  }
}

async function underTimeout(platform: Platform, work: Promise<string>): Promise<string> {
  const answer = Promise.withResolvers<string>();
  void work.then(answer.resolve, (error) => answer.resolve(String(error)));
  const timer = platform.setTimeout(() => answer.resolve("timed out"), TIMEOUT_MS);
  return await answer.promise.finally(() => platform.clear(timer));
}
