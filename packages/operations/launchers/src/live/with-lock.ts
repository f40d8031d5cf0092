// A lock between the commands that rewrite a local cluster's files. The system releases it when a command is killed.
import { setTimeout as delay } from "node:timers/promises";
import { tryDescriptorLock } from "@kvorum/storage";
import { SIGNAL_POLL_MS } from "../limits.ts";

/** @param file is created if needed, and stays @param signal ends the wait for the lock */
export async function withLock<T>(file: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  for (;;) {
    signal?.throwIfAborted();
    const lock = tryDescriptorLock(file, "file");
    if (lock !== null) {
      try {
        return await work();
      } finally {
        lock.release();
      }
    }
    await delay(SIGNAL_POLL_MS);
  }
}
