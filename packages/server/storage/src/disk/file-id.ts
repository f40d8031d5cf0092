// Tells whether a path still leads to the file that was opened through it.
import { closeSync, openSync, type Stats, statSync } from "node:fs";
import { dirname } from "node:path";
import { codeOf } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { FILE_TIME_RESOLUTION_MS_MAX } from "../limits.ts";

const MISSING_CODES: readonly unknown[] = ["ENOENT", "ENOTDIR", "ESTALE"];

/**
 * An id that survives a symlink, a bind mount or a rename. A copy has another inode, and a volume snapshot another device.
 * The id of a deleted file is reused, unless the file is still open.
 */
export function findFileId(path: string): string | undefined {
  const stats = unlessMissing(() => statSync(path, { bigint: true }));
  return stats && `${stats.dev}-${stats.ino}`;
}

/**
 * A shared file system asks its server for an open, while it may answer a stat from its cache.
 * A lack of descriptors or permissions says nothing about the file.
 */
export function isCertainlyMissing(path: string): boolean {
  try {
    closeSync(openSync(path, "r"));
    return false;
  } catch (error) {
    return MISSING_CODES.includes(codeOf(error));
  }
}

/** The returned function is false once the file that is at `path` now was deleted, moved or replaced. */
export function trackFile(path: string): () => boolean {
  const id = findFileId(path);
  const stats = findStats(path);
  // Numbers are quicker than bigints, but some file systems have larger ids than they can hold.
  if (stats === undefined || !Number.isSafeInteger(stats.ino) || !Number.isSafeInteger(stats.dev)) {
    return () => id !== undefined && findFileId(path) === id;
  }
  return () => {
    const found = findStats(path);
    return found?.ino === stats.ino && found.dev === stats.dev;
  };
}

/**
 * As trackFile, for a file that is written and flushed between the calls. Once a file's times have been read, Linux (since 6.13) records
 * the exact time of its next write, which adds a tenth to the cost of a commit. So the file is examined only if its directory has changed.
 */
export function trackFlushedFile(path: string): () => boolean {
  const isInPlace = trackFile(path);
  if (process.platform !== "linux") {
    return isInPlace;
  }
  const directory = dirname(path);
  let verified: Stats | undefined;
  return () => {
    const found = findStats(directory);
    if (found === undefined) {
      return false;
    }
    if (found.ino === verified?.ino && found.dev === verified.dev && found.ctimeMs === verified.ctimeMs) {
      return true;
    }
    const isSettled = realTime.wallNowMs() - found.ctimeMs > FILE_TIME_RESOLUTION_MS_MAX;
    const result = isInPlace();
    verified = result && isSettled ? found : undefined;
    return result;
  };
}

function findStats(path: string): Stats | undefined {
  return unlessMissing(() => statSync(path));
}

function unlessMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (MISSING_CODES.includes(codeOf(error))) {
      return undefined;
    }
    throw error;
  }
}
