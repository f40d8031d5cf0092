// A simulated datacenter's disk in a local directory: real LMDB, with real latency.
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { openLmdbStores, SlowLogStore } from "@kvorum/storage";
import type { ClusterTime } from "./cluster-time.ts";
import type { DiskOptions, SimDisk } from "./sim-disk.ts";

/** A killed process leaves its files intact in the page cache, so closing them is equivalent. */
export function createSimLmdbDisk(parent: string, { cluster, datacenter, time }: DiskOptions): SimDisk {
  const directory = join(parent, datacenter);
  let log: SlowLogStore | undefined;
  let flushDelayMs = 0;
  let closed = Promise.resolve();
  const untimed = <T>(work: Promise<T>): Promise<T> => {
    time.suspendDuring(work);
    return work;
  };
  return {
    open: async (clock) => {
      const stores = await untimed(closed.then(() => openLmdbStores({ directory, identity: { cluster, datacenter } })));
      const { state, branches, history } = stores;
      log = new SlowLogStore(suspendingTime(stores.log, time), clock);
      log.setFlushDelayMs(flushDelayMs);
      return {
        log,
        state: suspendingTime(state, time),
        branches: suspendingTime(branches, time),
        history,
        close: () => stores.close(),
        [Symbol.asyncDispose]: () => stores.close(),
      };
    },
    setFlushDelayMs: (delayMs) => {
      flushDelayMs = delayMs;
      log?.setFlushDelayMs(delayMs);
    },
    crash: (stores) => {
      closed = stores.close();
      return untimed(closed);
    },
    wipe: () => untimed(closed.then(() => rm(directory, { recursive: true, force: true }))),
  };
}

/** Wraps a store so that virtual time is suspended while it writes. */
function suspendingTime<T extends object>(store: T, time: ClusterTime): T {
  return new Proxy(store, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name, target);
      if (typeof member !== "function") {
        return member;
      }
      return (...args: readonly unknown[]): unknown => {
        const result: unknown = Reflect.apply(member, target, args);
        if (result instanceof Promise) {
          time.suspendDuring(result);
        }
        return result;
      };
    },
  });
}
