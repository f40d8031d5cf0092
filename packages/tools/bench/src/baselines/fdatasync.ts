// The baseline for a durable write: a single writer appends one page and flushes it.
import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { measureClosedLoop, type Rate } from "../closed-loop.ts";
import { inTemporaryDirectory } from "../in-temporary-directory.ts";
import { LARGE_APPEND_BYTES, PAGE_BYTES } from "../limits.ts";

/** @param directory on the disk to be measured */
export async function measureFdatasync(
  directory: string,
  windowMs: number,
  sizeBytes: number = PAGE_BYTES,
): Promise<Rate> {
  const file = openSync(join(directory, "fdatasync"), "w");
  const page = Buffer.alloc(sizeBytes, 1);
  try {
    return await measureClosedLoop({
      inFlight: 1,
      durationMs: windowMs,
      operation: async () => {
        writeSync(file, page);
        fdatasyncSync(file);
      },
    });
  } finally {
    closeSync(file);
  }
}

/** Of the temporary directory's disk. */
export function measureDisk(
  windowMs: number,
  signal: AbortSignal,
): Promise<{ readonly flushMs: number; readonly diskBytesPerSecond: number }> {
  return inTemporaryDirectory(signal, async (directory) => {
    const small = await measureFdatasync(directory, windowMs);
    const large = await measureFdatasync(directory, windowMs, LARGE_APPEND_BYTES);
    return { flushMs: small.p50Ms, diskBytesPerSecond: Math.max(1 / windowMs, large.perSecond) * LARGE_APPEND_BYTES };
  });
}
