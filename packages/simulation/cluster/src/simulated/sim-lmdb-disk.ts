// A simulated datacenter's disk in a local directory: real LMDB, with real latency.
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { addMs } from "@kvorum/base";
import { FlushDelay, openLmdbStores, type Stores } from "@kvorum/storage";
import type { DiskOptions, SimDisk } from "./sim-disk.ts";

/** A killed process leaves its files intact in the page cache, so closing them is equivalent. */
export function createSimLmdbDisk(parent: string, { cluster, datacenter, time }: DiskOptions): SimDisk {
  const directory = join(parent, datacenter);
  /** Undefined if it failed. */
  let opening: Promise<Stores | undefined> = Promise.resolve(undefined);
  let flushDelay: FlushDelay | undefined;
  let flushDelayMs = 0;
  let closed = Promise.resolve();
  const untimed = <T>(work: Promise<T>): Promise<T> => {
    time.suspendDuring(work);
    return work;
  };
  return {
    open: async (clock) => {
      const logWrites = new Set<Promise<unknown>>();
      // Time must pass during an injected delay, although a write is in flight. Resolved for as long as that lasts.
      let delayed = Promise.withResolvers<void>();
      const suspendForLog = (): void =>
        time.suspendDuring(Promise.race([Promise.allSettled(logWrites), delayed.promise]));
      const delay = new FlushDelay((delayMs, flush) => {
        delayed.resolve();
        return clock.callAt(addMs(clock.now(), delayMs), () => {
          delayed = Promise.withResolvers();
          suspendForLog();
          flush();
        });
      });
      const identity = { cluster, datacenter };
      const stores = untimed(closed.then(() => openLmdbStores({ directory, identity, flushDelay: delay })));
      opening = stores.catch(() => undefined); // thrown below
      const opened = await stores;
      flushDelay = delay;
      delay.set(flushDelayMs);
      return {
        ...opened,
        log: reportingWrites(opened.log, (write) => {
          logWrites.add(write);
          void Promise.allSettled([write]).then(() => logWrites.delete(write)); // its caller gets the error
          suspendForLog();
        }),
        state: reportingWrites(opened.state, untimed),
        branches: reportingWrites(opened.branches, untimed),
      };
    },
    setFlushDelayMs: (delayMs) => {
      flushDelayMs = delayMs;
      flushDelay?.set(delayMs);
    },
    crash: () => {
      closed = opening.then((stores) => stores?.close());
      return untimed(closed);
    },
    wipe: () => untimed(closed.then(() => rm(directory, { recursive: true, force: true }))),
  };
}

/** Wraps a store so that `onWrite` gets the promise of each asynchronous call. */
function reportingWrites<T extends object>(store: T, onWrite: (write: Promise<unknown>) => unknown): T {
  return new Proxy(store, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name, target);
      if (typeof member !== "function") {
        return member;
      }
      return (...args: readonly unknown[]): unknown => {
        const result: unknown = Reflect.apply(member, target, args);
        if (result instanceof Promise) {
          onWrite(result);
        }
        return result;
      };
    },
  });
}
