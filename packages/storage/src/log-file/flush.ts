// Chooses whether a flush runs on the event loop or on a thread.
import { fdatasync, fdatasyncSync } from "node:fs";
import { promisify } from "node:util";
import { QUICK_FLUSH_MS_MAX } from "../limits.ts";

export type Flush = (descriptor: number) => Promise<void>;

/** The event loop runs on meanwhile: a datacenter sends its appends and answers heartbeats, whatever its disk does. */
export const flushOnThread: Flush = promisify(fdatasync);

export interface FlushWays {
  readonly inPlace: (descriptor: number) => void;
  readonly onThread: Flush;
  readonly nowMs: () => number;
}

const SYSTEM_WAYS: FlushWays = { inPlace: fdatasyncSync, onThread: flushOnThread, nowMs: () => performance.now() };

/** For a store without peers: on the event loop while the disk is quick, on a thread from the first slow flush to the next quick one. */
export function createQuickFlush({ inPlace, onThread, nowMs }: FlushWays = SYSTEM_WAYS): Flush {
  let isQuick = false;
  return async (descriptor) => {
    const beganAtMs = nowMs();
    if (isQuick) {
      inPlace(descriptor);
    } else {
      await onThread(descriptor);
    }
    isQuick = nowMs() - beganAtMs < QUICK_FLUSH_MS_MAX;
  };
}
