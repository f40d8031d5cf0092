// Timers that the leak check of `deno test` ignores. A client's timers outlive a test, while Deno's own KV has none to leak.

interface DenoCore {
  createSystemTimer?(callback: () => void, delayMs: number, isRefed: boolean): object;
  createSystemInterval?(callback: () => void, delayMs: number, isRefed: boolean): object;
  cancelTimer(timer: object): void;
  refTimer(timer: object): void;
  unrefTimer(timer: object): void;
}

type Timers = Pick<typeof globalThis, "setTimeout" | "clearTimeout" | "setInterval" | "clearInterval">;

/** Undefined where Deno's internal API lacks them. Of a Timeout's methods they have only ref() and unref(). */
export function findDenoSystemTimers(): Timers | undefined {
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
