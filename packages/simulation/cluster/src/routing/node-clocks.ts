// Puts the clocks and timers other than the global ones on virtual time. They stay replaced, and are the real ones for code without such a clock.
import { createRequire } from "node:module";
import process from "node:process";
import type { ApplicationClock } from "./replace-clocks.ts";

type FindClock = () => ApplicationClock | undefined;
type Callback = (...values: unknown[]) => void;

interface WaitOptions {
  readonly signal?: AbortSignal;
}

interface MeasureOptions {
  readonly start?: string | number;
  readonly end?: string | number;
  readonly duration?: number;
}

const NS_PER_MS = 1_000_000n;
const NS_PER_SECOND = 1_000_000_000n;

const installed = new Set<FindClock>();

export function replaceNodeClocks(findClock: FindClock): void {
  if (installed.has(findClock)) {
    return;
  }
  installed.add(findClock);
  /** A replacement that returns undefined leaves the call to the real function. */
  const replace = (
    target: object | undefined,
    name: string,
    call: (clock: ApplicationClock, ...values: never[]) => unknown,
  ): void => {
    const apply = (real: Callback, self: unknown, values: never[]): unknown => {
      const clock = findClock();
      return (clock && call(clock, ...values)) ?? Reflect.apply(real, self, values);
    };
    if (target !== undefined) {
      Reflect.set(target, name, new Proxy(Reflect.get(target, name), { apply }));
    }
  };
  // Not imported: that would fix the modules' named exports under Deno.
  const load = process.getBuiltinModule ?? createRequire(process.execPath);
  const [timers, promises] = [load("node:timers"), load("node:timers/promises")];
  for (const [name, kind] of [
    ["Timeout", "timeout"],
    ["Interval", "interval"],
  ] as const) {
    replace(timers, `set${name}`, (clock, callback: Callback, delayMs: number, ...values: unknown[]) =>
      clock.timers.start(kind, () => callback(...values), delayMs),
    );
    replace(timers, `clear${name}`, (clock, timer: unknown) =>
      Number(timer) < 0 ? clock.timers.clear(Number(timer)) : undefined,
    );
  }
  replace(promises, "setTimeout", wait);
  replace(promises, "setInterval", (_, delayMs: number, value: unknown, options?: WaitOptions) =>
    repeat(() => promises.setTimeout(delayMs, value, options)),
  );
  replace(promises.scheduler, "wait", (clock, delayMs: number, options?: WaitOptions) =>
    wait(clock, delayMs, undefined, options),
  );
  replace(process.hrtime, "bigint", nowNs);
  replace(process, "hrtime", (clock, [seconds, ns]: readonly [number, number] = [0, 0]) => {
    const elapsedNs = nowNs(clock) - BigInt(seconds) * NS_PER_SECOND - BigInt(ns);
    return [Number(elapsedNs / NS_PER_SECOND), Number(elapsedNs % NS_PER_SECOND)];
  });
  replace(process, "uptime", (clock) => clock.nowMs() / 1_000);
  const { performance } = load("node:perf_hooks");
  const [mark, measure] = [performance.mark.bind(performance), performance.measure.bind(performance)];
  replace(performance, "mark", (clock, name: string, options?: object) =>
    mark(name, { startTime: clock.nowMs(), ...options }),
  );
  replace(performance, "measure", (clock, name: string, start?: string | MeasureOptions, endMark?: string) => {
    const options: MeasureOptions = typeof start === "object" ? start : { start: start ?? 0 };
    const endsNow = [endMark, options.end, options.duration].every((end) => end === undefined);
    return endsNow ? measure(name, { ...options, end: clock.nowMs() }) : undefined;
  });
  const temporal = Reflect.get(globalThis, "Temporal");
  const instantOf = (clock: ApplicationClock) => temporal.Instant.fromEpochMilliseconds(Math.floor(clock.wallNowMs()));
  replace(temporal?.Now, "instant", instantOf);
  for (const name of ["ZonedDateTime", "PlainDateTime", "PlainDate", "PlainTime"]) {
    replace(temporal?.Now, `${name[0]?.toLowerCase()}${name.slice(1)}ISO`, (clock, zone: unknown) => {
      const zoned = instantOf(clock).toZonedDateTimeISO(zone ?? temporal.Now.timeZoneId());
      return zoned[`to${name}`]?.() ?? zoned;
    });
  }
}

function wait(
  { timers }: ApplicationClock,
  delayMs: number,
  value: unknown,
  options?: WaitOptions,
): Promise<unknown> | undefined {
  const { promise, resolve, reject } = Promise.withResolvers();
  const signal = options?.signal;
  const timer = signal?.aborted ? undefined : timers.start("timeout", () => resolve(value), delayMs);
  if (timer === undefined) {
    return undefined;
  }
  signal?.addEventListener("abort", () => {
    timers.clear(Number(timer));
    const error = new Error("The operation was aborted", { cause: signal.reason });
    reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
  });
  return promise;
}

async function* repeat(next: () => Promise<unknown>): AsyncGenerator<unknown> {
  for (;;) {
    yield await next();
  }
}

function nowNs(clock: ApplicationClock): bigint {
  const nowMs = clock.nowMs();
  return BigInt(Math.floor(nowMs)) * NS_PER_MS + BigInt(Math.floor((nowMs % 1) * Number(NS_PER_MS)));
}
