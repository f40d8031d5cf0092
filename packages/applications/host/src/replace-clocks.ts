// Puts the global clocks and timers on virtual time.
import { promisify } from "node:util";
import { type ApplicationTimers, isVirtualTimer, type Timer } from "./application-timers.ts";
import { type InterceptedCall, interceptCalls, replaceProperties } from "./replace-properties.ts";

export interface ApplicationClock {
  /** A timer that it does not start is a real one. */
  readonly timers: Pick<ApplicationTimers, "clear"> & {
    start(...parameters: Parameters<ApplicationTimers["start"]>): Timer | undefined;
  };
  /** Whether setImmediate is one of those timers. Otherwise virtual time may advance any distance while one is pending. */
  readonly hasImmediates?: boolean;
  /** For Date and Temporal.Now. */
  wallNowMs(): number;
  /** For performance.now(). */
  nowMs(): number;
}

/** @param findClock the clock of the calling code; undefined: the one that it had before */
export function replaceClocks(findClock: () => ApplicationClock | undefined, ended: AbortSignal): void {
  const real = { setTimeout, setInterval, clearTimeout, wallNow: Date.now };
  const realNow = performance.now.bind(performance);
  const realTimeout = AbortSignal.timeout.bind(AbortSignal);
  const starter =
    (kind: "timeout" | "interval") =>
    (callback: (...values: unknown[]) => void, delayMs = 0, ...values: unknown[]) =>
      findClock()?.timers.start(kind, () => callback(...values), Number(delayMs)) ??
      Reflect.apply(kind === "timeout" ? real.setTimeout : real.setInterval, globalThis, [
        callback,
        delayMs,
        ...values,
      ]);
  const startTimeout = Object.assign(starter("timeout"), {
    [promisify.custom]: (delayMs: number, value: unknown) =>
      new Promise((resolve) => startTimeout(resolve, delayMs, value)),
  });
  const clear = (timer?: NodeJS.Timeout | number): void =>
    isVirtualTimer(timer)
      ? void findClock()?.timers.clear(Number(timer))
      : Reflect.apply(real.clearTimeout, globalThis, [timer]);
  const timeout = (delayMs: number): AbortSignal => {
    const controller = new AbortController();
    const abort = (): void => controller.abort(new DOMException("The operation timed out.", "TimeoutError"));
    return findClock()?.timers.start("timeout", abort, delayMs) ? controller.signal : realTimeout(delayMs);
  };
  replaceProperties(
    globalThis,
    {
      Date: dateOn(() => findClock()?.wallNowMs() ?? real.wallNow(), ended),
      setTimeout: startTimeout,
      setInterval: starter("interval"),
      clearTimeout: clear,
      clearInterval: clear,
    },
    ended,
  );
  // Libraries recognize a date by `value.constructor === Date`.
  replaceProperties(Date.prototype, { constructor: Date }, ended);
  replaceProperties(performance, { now: () => findClock()?.nowMs() ?? realNow() }, ended);
  replaceProperties(AbortSignal, { timeout }, ended);
  replaceTemporalNow(findClock, ended);
}

function replaceTemporalNow(findClock: () => ApplicationClock | undefined, ended: AbortSignal): void {
  const { Now, Instant } = Reflect.get(globalThis, "Temporal") ?? {};
  const intercept = interceptCalls(findClock, ended);
  const instantOf = (clock: ApplicationClock) => Instant.fromEpochMilliseconds(Math.floor(clock.wallNowMs()));
  const zonedOf = (clock: ApplicationClock, { values: [zone = Now.timeZoneId()] }: InterceptedCall) =>
    instantOf(clock).toZonedDateTimeISO(zone);
  intercept(Now, "instant", instantOf);
  intercept(Now, "zonedDateTimeISO", zonedOf);
  intercept(Now, "plainDateTimeISO", (clock, call) => zonedOf(clock, call).toPlainDateTime());
  intercept(Now, "plainDateISO", (clock, call) => zonedOf(clock, call).toPlainDate());
  intercept(Now, "plainTimeISO", (clock, call) => zonedOf(clock, call).toPlainTime());
}

/** A proxy and not a subclass, so that dates created before and after are instances of the same class. */
function dateOn(now: () => number, ended: AbortSignal): DateConstructor {
  const replaced = Date.now;
  const proxy: DateConstructor = new Proxy(Date, {
    apply: (RealDate) => new RealDate(now()).toString(),
    construct: (RealDate, values, subclass) => {
      // A mock that outlasted the proxy has put it back, and it is no longer the `constructor` of dates.
      if (ended.aborted && Date === proxy) {
        replaceProperties(globalThis, { Date: RealDate });
      }
      return Reflect.construct(RealDate, values.length === 0 ? [now()] : values, subclass);
    },
    // A later replacement of Date.now, such as a spy, takes precedence.
    get: (RealDate, name) => (name === "now" && RealDate.now === replaced ? now : Reflect.get(RealDate, name)),
  });
  return proxy;
}
