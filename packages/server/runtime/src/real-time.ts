// Timers and clocks that keep running when an application's test fakes the global ones, or jsdom replaces them.
// They are captured at load, from Node's modules where those exist.
import { findDenoSystemTimers } from "./deno-system-timers.ts";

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
