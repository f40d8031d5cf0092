// The disk of a simulated datacenter, and its in-memory implementation: flushes take time, and a crash loses unflushed writes.
import { addMs, type DatacenterId, type Prng } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";
import { createMemoryDisk, type MemoryDisk, openMemoryStores, type Stores, type WriteFailure } from "@kvorum/storage";
import type { ClusterTime } from "./cluster-time.ts";
import { FLUSH_MS } from "./limits.ts";
import type { SimMachine } from "./sim-machine.ts";

export interface SimDisk {
  /** Only a disk in memory can be corrupted or filled. */
  readonly memory?: MemoryDisk;
  /** One process at a time. @param clock delivers I/O completions to that process */
  open(clock: Clock): Stores | Promise<Stores>;
  /** Flushes take this much longer from now on. */
  setFlushDelayMs(delayMs: number): void;
  /** The process that opened these is dead. */
  crash(stores: Stores): Promise<void>;
  /** Replaces the disk with an empty one. */
  wipe(): Promise<void>;
}

export interface DiskOptions {
  /** The name of its cluster. */
  readonly cluster: string;
  readonly datacenter: DatacenterId;
  readonly random: Prng;
  readonly time: ClusterTime;
  /** Flush times vary uniformly by this share in both directions. */
  readonly flushJitterShare: number;
  readonly machine?: SimMachine | undefined;
  readonly failWrites: () => WriteFailure | null;
}

export function createSimMemoryDisk({ random, time, flushJitterShare, machine, failWrites }: DiskOptions): SimDisk {
  let { clock } = time;
  let flushDelayMs = 0;
  const completeFlush = (done: () => void, logBytes: number): void => {
    const flushMs = (machine?.flushMs(logBytes) ?? FLUSH_MS) + flushDelayMs;
    clock.callAt(addMs(clock.now(), flushMs * (1 + flushJitterShare * (2 * random.float() - 1))), done);
  };
  const memory = createMemoryDisk({ random: random.stream("crash"), completeFlush, failWrites });
  return {
    memory,
    open: (processClock) => {
      clock = processClock;
      return openMemoryStores(memory, clock);
    },
    setFlushDelayMs: (delayMs) => {
      flushDelayMs = delayMs;
    },
    crash: async () => memory.crash(),
    wipe: async () => memory.wipe(),
  };
}
