// A simulated disk that runs the production log, on files in memory that tear, fill up and rot.
import { type MemoryDiskOptions, openFileLogStores, readFileLogStores, rotFileLog } from "@kvorum/storage";
import { createSimMemoryDisk, type DiskOptions, type SimDisk } from "./sim-disk.ts";

/** While flushes fail, this share of them does, so that a process also dies in the middle of a rollover or a recovery. */
const FAILING_SHARE = 0.5;

export interface FileDiskOptions extends DiskOptions, Pick<MemoryDiskOptions, "onLogEvent"> {
  /** The size at which the log rolls over to a new file, in bytes. Called at each start of the node. */
  readonly fileBytes: () => number;
}

export function createSimFileDisk(options: FileDiskOptions): SimDisk {
  const random = options.random.stream("log");
  const failsFlush = (): boolean => random.float() < FAILING_SHARE && options.failsFlush();
  const disk = createSimMemoryDisk(options, (memory, clock) =>
    openFileLogStores(memory, clock, { fileBytes: options.fileBytes(), random, failsFlush }),
  );
  return {
    ...disk,
    read: () => readFileLogStores(disk.memory),
    rotLog: (share) => rotFileLog(disk.memory, share, random),
  };
}
