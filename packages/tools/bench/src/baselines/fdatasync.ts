// The baseline for a durable write: a single writer appends one page and flushes it.
import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { measureClosedLoop, type Rate } from "../closed-loop.ts";
import { inTemporaryFolder } from "../in-temporary-folder.ts";
import { LARGE_APPEND_BYTES, PAGE_BYTES } from "../limits.ts";

/** @param folder on the disk to be measured */
export async function measureFdatasync(
  folder: string,
  windowMs: number,
  sizeBytes: number = PAGE_BYTES,
): Promise<Rate> {
  const file = openSync(join(folder, "fdatasync"), "w");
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
  return inTemporaryFolder(signal, async (folder) => {
    const small = await measureFdatasync(folder, windowMs);
    const large = await measureFdatasync(folder, windowMs, LARGE_APPEND_BYTES);
    return { flushMs: small.p50Ms, diskBytesPerSecond: Math.max(1 / windowMs, large.perSecond) * LARGE_APPEND_BYTES };
  });
}
