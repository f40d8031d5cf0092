// Puts the clocks and timers other than the global ones on virtual time. They stay replaced, and are the real ones for code without such a clock.

import { createRequire } from "node:module";
import process from "node:process";
import { isVirtualTimer } from "./application-timers.ts";
import type { ApplicationClock } from "./replace-clocks.ts";
import { interceptCalls } from "./replace-properties.ts";

type FindClock = () => ApplicationClock | undefined;
type Callback = (...values: unknown[]) => void;

interface WaitOptions {
  readonly signal?: AbortSignal;
}

interface Wait {
  readonly kind: "timeout" | "immediate";
  readonly delayMs: number;
  readonly value: unknown;
  readonly signal: AbortSignal | undefined;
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
  ): void =>
    interceptCalls(findClock)(target, name, (clock, { values, real }) => call(clock, ...(values as never[])) ?? real());
  // Not imported: that would fix the modules' named exports under Deno.
  const load = process.getBuiltinModule ?? createRequire(process.execPath);
  const timers = load("node:timers");
  const promises = load("node:timers/promises");
  for (const [name, kind] of [
    ["Timeout", "timeout"],
    ["Interval", "interval"],
  ] as const) {
    replace(timers, `set${name}`, (clock, callback: Callback, delayMs: number, ...values: unknown[]) =>
      clock.timers.start(kind, () => callback(...values), delayMs),
    );
    replace(timers, `clear${name}`, (clock, timer: unknown) =>
      isVirtualTimer(timer) ? clock.timers.clear(Number(timer)) : undefined,
    );
  }
  for (const target of [timers, globalThis]) {
    replace(target, "setImmediate", (clock, callback: Callback, ...values: unknown[]) =>
      clock.hasImmediates ? clock.timers.start("immediate", () => callback(...values), 0) : undefined,
    );
    replace(target, "clearImmediate", (clock, timer: unknown) =>
      clock.hasImmediates && isVirtualTimer(timer) ? clock.timers.clear(Number(timer)) : undefined,
    );
  }
  replace(promises, "setTimeout", (clock, delayMs: number, value: unknown, options?: WaitOptions) =>
    wait(clock, { kind: "timeout", delayMs, value, signal: options?.signal }),
  );
  replace(promises, "setImmediate", (clock, value: unknown, options?: WaitOptions) =>
    clock.hasImmediates ? wait(clock, { kind: "immediate", delayMs: 0, value, signal: options?.signal }) : undefined,
  );
  replace(promises, "setInterval", (clock, delayMs: number, value: unknown, options?: WaitOptions) =>
    repeat(clock, { delayMs, value, signal: options?.signal }, (leftMs) => promises.setTimeout(leftMs, value, options)),
  );
  replace(promises.scheduler, "wait", (clock, delayMs: number, options?: WaitOptions) =>
    wait(clock, { kind: "timeout", delayMs, value: undefined, signal: options?.signal }),
  );
  replace(promises.scheduler, "yield", (clock) => (clock.hasImmediates ? promises.setImmediate() : undefined));
  replace(process.hrtime, "bigint", nowNs);
  replace(process, "hrtime", (clock, [seconds, ns]: readonly [number, number] = [0, 0]) => {
    const elapsedNs = nowNs(clock) - BigInt(seconds) * NS_PER_SECOND - BigInt(ns);
    return [Number(elapsedNs / NS_PER_SECOND), Number(elapsedNs % NS_PER_SECOND)];
  });
  replace(process, "uptime", (clock) => clock.nowMs() / 1_000);
  const { performance } = load("node:perf_hooks");
  const mark = performance.mark.bind(performance);
  const measure = performance.measure.bind(performance);
  replace(performance, "mark", (clock, name: string, options?: object) =>
    mark(name, { startTime: clock.nowMs(), ...options }),
  );
  replace(performance, "measure", (clock, name: string, start?: string | MeasureOptions, endMark?: string) => {
    const options: MeasureOptions = typeof start === "object" ? start : { start: start ?? 0 };
    const endsNow = [endMark, options.end, options.duration].every((end) => end === undefined);
    return endsNow ? measure(name, { ...options, end: clock.nowMs() }) : undefined;
  });
}

function wait({ timers }: ApplicationClock, { kind, delayMs, value, signal }: Wait): Promise<unknown> | undefined {
  const { promise, resolve, reject } = Promise.withResolvers();
  const abort = (): void => {
    timers.clear(Number(timer));
    const error = new Error("The operation was aborted", { cause: signal?.reason });
    reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
  };
  const fire = (): void => {
    signal?.removeEventListener("abort", abort);
    resolve(value);
  };
  const timer = signal?.aborted ? undefined : timers.start(kind, fire, delayMs);
  if (timer === undefined) {
    return undefined;
  }
  signal?.addEventListener("abort", abort);
  return promise;
}

/** Ticks at a fixed rate, as in Node: those that were due while the loop's body ran follow at once. */
async function* repeat(
  clock: ApplicationClock,
  { delayMs, value, signal }: Omit<Wait, "kind">,
  sleep: (durationMs: number) => Promise<unknown>,
): AsyncGenerator<unknown> {
  const everyMs = delayMs >= 1 ? Math.trunc(delayMs) : 1;
  for (let dueAtMs = clock.nowMs() + everyMs; ; dueAtMs += everyMs) {
    // Timers take whole ms. The remainder does not add up, since each tick is due by the start.
    const leftMs = Math.min(everyMs, Math.round(dueAtMs - clock.nowMs()));
    yield leftMs > 0 || signal?.aborted ? await sleep(leftMs) : value;
  }
}

function nowNs(clock: ApplicationClock): bigint {
  const nowMs = clock.nowMs();
  return BigInt(Math.floor(nowMs)) * NS_PER_MS + BigInt(Math.floor((nowMs % 1) * Number(NS_PER_MS)));
}
