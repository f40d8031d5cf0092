// Timers and clocks that keep running when an application's test fakes the global ones, or jsdom replaces them.
// They come from Node's modules and are captured at load.
import { performance } from "node:perf_hooks";
import { clearInterval, clearTimeout, setImmediate, setInterval, setTimeout } from "node:timers";

export const realTime = {
  setTimeout: original(setTimeout, "setTimeout"),
  clearTimeout: original(clearTimeout, "clearTimeout"),
  setInterval: original(setInterval, "setInterval"),
  clearInterval: original(clearInterval, "clearInterval"),
  setImmediate: original(setImmediate, "setImmediate"),
  /** Monotonic, since the start of the process. */
  nowMs: performance.now.bind(performance),
  /** Since 1970. */
  wallNowMs: original(Date, "Date").now,
} as const;

/** For fakes installed before this module loads: @sinonjs/fake-timers (Jest, Vitest) keeps what it replaced on its clock. */
function original<T extends object>(current: T, name: string): T {
  return (current as { readonly clock?: Readonly<Record<string, T>> }).clock?.[`_${name}`] ?? current;
}
