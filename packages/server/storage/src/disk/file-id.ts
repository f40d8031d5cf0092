// Tells whether a path still leads to the file that was opened through it.
import { statSync } from "node:fs";
import { codeOf } from "@kvorum/base";

const MISSING_CODES: readonly unknown[] = ["ENOENT", "ENOTDIR", "ESTALE"];

/**
 * An id that survives a symlink, a bind mount or a rename. A copy has another inode, and a volume snapshot another device.
 * The id of a deleted file is reused, unless the file is still open.
 */
export function findFileId(path: string): string | undefined {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev}-${ino}`;
  } catch (error) {
    if (MISSING_CODES.includes(codeOf(error))) {
      return undefined;
    }
    throw error;
  }
}

/** The returned function is false once the file that is at `path` now was deleted, moved or replaced. */
export function trackFile(path: string): () => boolean {
  const id = findFileId(path);
  return () => id !== undefined && findFileId(path) === id;
}
