// Copies LMDB's file while it is being written, flushing at short intervals. LMDB's own copy fills the page cache at
// memory speed, and the one large flush after it delays the log's flushes on the same disk for seconds.
//
// The meta pages name a committed tree. Its pages are not reused while a read transaction is open, so they may be copied
// later. Free pages are copied too, in whatever state they are.
import { closeSync, openSync } from "node:fs";
import { open } from "node:fs/promises";
import { flushFileData } from "@kvorum/runtime/platform";
import type { AssertHeld } from "../disk/synced-file.ts";
import { COPY_STEP_BYTES } from "../limits.ts";
import { readMetaPages } from "./data-file.ts";

/**
 * Copies the tree that is committed at the time of the call.
 * Precondition: only this thread commits, and it holds a read transaction until the copy ends.
 * @param usedBytes up to the last committed page
 */
export async function copyDataFile(
  from: string,
  to: string,
  usedBytes: number,
  assertHeld?: AssertHeld,
): Promise<void> {
  // Synchronous, so that no commit comes between the caller's `usedBytes` and these pages.
  const file = openSync(from, "r");
  let metaPages: Uint8Array;
  try {
    metaPages = readMetaPages(file);
  } finally {
    closeSync(file);
  }
  const source = await open(from, "r");
  try {
    assertHeld?.();
    const target = await open(to, "w");
    try {
      await target.writeFile(metaPages);
      const buffer = new Uint8Array(Math.min(COPY_STEP_BYTES, usedBytes));
      for (let position = metaPages.length; position < usedBytes;) {
        const { bytesRead } = await source.read(buffer, 0, Math.min(buffer.length, usedBytes - position), position);
        if (bytesRead === 0) {
          // The last pages were allocated and freed without being written.
          await target.truncate(usedBytes);
          break;
        }
        await target.writeFile(buffer.subarray(0, bytesRead));
        position += bytesRead;
        if (position < usedBytes) {
          await flushFileData(target.fd);
          assertHeld?.();
        }
      }
    } finally {
      await target.close();
    }
  } finally {
    await source.close();
  }
}
