// The disk of a simulated datacenter, and its in-memory implementation: flushes take time, and a crash loses unflushed writes.
import { addMs, type DatacenterId, type Prng } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";
import {
  createMemoryDisk,
  type DiskContents,
  type MemoryDisk,
  type MemoryDiskOptions,
  openMemoryStores,
  type Stores,
} from "@kvorum/storage";
import type { ClusterTime } from "./cluster-time.ts";

/** How long a flush of a simulated disk takes, in ms: a common disk's median (docs/reference/benchmark.md). */
const FLUSH_MS = 0.3;

import type { SimMachine } from "./sim-machine.ts";

export interface SimDisk {
  /** Only a disk in memory can be filled, or lose its state. */
  readonly memory?: MemoryDisk;
  /** One process at a time. @param clock delivers I/O completions to that process */
  open(clock: Clock): Stores | Promise<Stores>;
  /** Flushes take this much longer from now on. */
  setFlushDelayMs(delayMs: number): void;
  /** The process is dead, perhaps before it had opened its stores. */
  crash(): Promise<void>;
  /** Reads the disk without opening its stores. @throws KvorumError data_corrupt */
  read?(): DiskContents;
  /** Flips a bit at this share of the log, 0..1. @returns false if the log is too short */
  rotLog?(share: number): boolean;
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
  /** Whether a flush of the log fails now. Only the production log asks (sim-file-disk.ts). */
  readonly failsFlush: () => boolean;
}

/** @param openStores by default with the fast log */
export function createSimMemoryDisk(
  { random, time, flushJitterShare, machine, onLogEvent }: DiskOptions & Pick<MemoryDiskOptions, "onLogEvent">,
  openStores: (disk: MemoryDisk, clock: Clock) => Stores | Promise<Stores> = openMemoryStores,
): SimDisk & { readonly memory: MemoryDisk } {
  let { clock } = time;
  let flushDelayMs = 0;
  const completeFlush = (done: () => void, logBytes: number): void => {
    const flushMs = (machine?.flushMs(logBytes) ?? FLUSH_MS) + flushDelayMs;
    clock.callAt(addMs(clock.now(), flushMs * (1 + flushJitterShare * (2 * random.float() - 1))), done);
  };
  const memory = createMemoryDisk({ random: random.stream("crash"), completeFlush, onLogEvent });
  return {
    memory,
    open: (processClock) => {
      clock = processClock;
      return openStores(memory, clock);
    },
    setFlushDelayMs: (delayMs) => {
      flushDelayMs = delayMs;
    },
    crash: async () => memory.crash(),
    wipe: async () => memory.wipe(),
  };
}
