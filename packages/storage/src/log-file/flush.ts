// Chooses whether a flush runs on the event loop or on a thread.
import { fdatasync, fdatasyncSync } from "node:fs";
import { promisify } from "node:util";
import { QUICK_FLUSH_MS_MAX } from "../limits.ts";

export type Flush = (descriptor: number) => Promise<void>;

/** The event loop keeps running, so a datacenter sends appends and responds to heartbeats however slow its disk is. */
export const flushOnThread: Flush = promisify(fdatasync);

export interface FlushStrategies {
  readonly inPlace: (descriptor: number) => void;
  readonly onThread: Flush;
  readonly nowMs: () => number;
}

const SYSTEM_STRATEGIES: FlushStrategies = {
  inPlace: fdatasyncSync,
  onThread: flushOnThread,
  nowMs: () => performance.now(),
};

/**
 * For a store without peers: flushes on the event loop while the disk is fast, and on a thread from a slow flush until
 * the next fast one.
 */
export function createQuickFlush({ inPlace, onThread, nowMs }: FlushStrategies = SYSTEM_STRATEGIES): Flush {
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
