// Puts the global clocks and timers on a cluster's time.
import { promisify } from "node:util";
import type { EmulatedCluster } from "@kvorum/cluster/emulated";
import { replaceProperties } from "./replace-properties.ts";
import { VirtualTimers } from "./virtual-timers.ts";

export function installVirtualTime(cluster: EmulatedCluster, ended: AbortSignal): void {
  const timers = new VirtualTimers(cluster, ended);
  const starter =
    (kind: "timeout" | "interval") =>
    (callback: (...values: unknown[]) => void, delayMs = 0, ...values: unknown[]) =>
      timers.start(kind, () => callback(...values), Number(delayMs));
  const setTimeout = Object.assign(starter("timeout"), {
    [promisify.custom]: (delayMs: number, value: unknown) =>
      new Promise((resolve) => timers.start("timeout", () => resolve(value), delayMs)),
  });
  const clearRealTimer = clearTimeout;
  const clear = (timer?: NodeJS.Timeout | number): void =>
    Number(timer) < 0 ? void timers.clear(Number(timer)) : clearRealTimer(timer);
  const timeout = (delayMs: number): AbortSignal => {
    const controller = new AbortController();
    timers.start(
      "timeout",
      () => controller.abort(new DOMException("The operation timed out.", "TimeoutError")),
      delayMs,
    );
    return controller.signal;
  };
  const offsetMs = performance.now() - cluster.nowMs;
  replaceProperties(
    globalThis,
    {
      Date: dateOn(() => cluster.wallNowMs),
      setTimeout,
      setInterval: starter("interval"),
      clearTimeout: clear,
      clearInterval: clear,
    },
    ended,
  );
  replaceProperties(performance, { now: () => cluster.nowMs + offsetMs }, ended);
  replaceProperties(AbortSignal, { timeout }, ended);
}

/** A proxy and not a subclass, so that dates created before and after are instances of the same class. */
function dateOn(now: () => number): DateConstructor {
  return new Proxy(Date, {
    apply: (RealDate) => new RealDate(now()).toString(),
    construct: (RealDate, values, subclass) =>
      Reflect.construct(RealDate, values.length === 0 ? [now()] : values, subclass),
    get: (RealDate, name) => (name === "now" ? now : Reflect.get(RealDate, name)),
  });
}
