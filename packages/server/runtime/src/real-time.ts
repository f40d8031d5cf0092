// Timers and clocks that keep running when an application's test fakes the global ones, or jsdom replaces them.
// They are captured at load, from Node's modules where those exist.

const timers = globalThis.process?.getBuiltinModule?.("node:timers") ?? globalThis;
const { performance } = globalThis.process?.getBuiltinModule?.("node:perf_hooks") ?? globalThis;

export const realTime = {
  setTimeout: original(timers.setTimeout, "setTimeout"),
  clearTimeout: original(timers.clearTimeout, "clearTimeout"),
  setInterval: original(timers.setInterval, "setInterval"),
  clearInterval: original(timers.clearInterval, "clearInterval"),
  ...findDenoSystemTimers(),
  setImmediate: original(timers.setImmediate, "setImmediate"),
  /** Undefined in a browser. A fake of it has no clock of its own. */
  nextTick: (Reflect.get(Date, "clock")?._nextTick ?? globalThis.process?.nextTick) as
    | typeof process.nextTick
    | undefined,
  /** Monotonic, since the start of the process. */
  nowMs: performance.now.bind(performance),
  /** Since 1970. */
  wallNowMs: original(Date, "Date").now,
} as const;

/** For fakes installed before this module loads: @sinonjs/fake-timers (Jest, Vitest) keeps what it replaced on its clock. */
function original<T extends object>(current: T, name: string): T {
  return Reflect.get(Object(current), "clock")?.[`_${name}`] ?? current;
}

interface DenoCore {
  createSystemTimer?(callback: () => void, delayMs: number, isRefed: boolean): object;
  createSystemInterval?(callback: () => void, delayMs: number, isRefed: boolean): object;
  cancelTimer(timer: object): void;
  refTimer(timer: object): void;
  unrefTimer(timer: object): void;
}

type Timers = Pick<typeof globalThis, "setTimeout" | "clearTimeout" | "setInterval" | "clearInterval">;

/**
 * Timers that the leak check of `deno test` ignores. A client's timers outlive a test, while Deno's own KV has none to
 * leak.
 * Undefined where Deno's internal API lacks them. Of a Timeout's methods they have only ref() and unref().
 */
function findDenoSystemTimers(): Timers | undefined {
  const deno = Reflect.get(globalThis as object, "Deno");
  const core: DenoCore | undefined = deno?.[deno.internal]?.core;
  if (core?.createSystemTimer === undefined || core.createSystemInterval === undefined) {
    return undefined;
  }
  const starter = (create: typeof core.createSystemTimer) => (callback: () => void, delayMs: number) => {
    const timer = create(callback, delayMs, true);
    const chained = (change: (timer: object) => void) => (): object => {
      change(timer);
      return timer;
    };
    return Object.assign(timer, { ref: chained(core.refTimer), unref: chained(core.unrefTimer) });
  };
  const clear = (timer?: object): void => timer && core.cancelTimer(timer);
  return {
    setTimeout: starter(core.createSystemTimer),
    setInterval: starter(core.createSystemInterval),
    clearTimeout: clear,
    clearInterval: clear,
  } as Timers;
}
