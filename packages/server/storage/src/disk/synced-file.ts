// Durable writes of files and directory entries.
import { closeSync, fdatasyncSync, openSync, renameSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname } from "node:path";
import { flushFile, flushFileData, syncDirectory } from "@kvorum/runtime/platform";

/**
 * Throws unless this thread still holds the data directory. Background work can outlast the lock, and the path may then lead to
 * another holder's files. So it calls this directly before each change that it makes by path.
 */
export type AssertHeld = () => void;

/**
 * Atomically creates or replaces a small file: a crash leaves either the old or the new contents. Unlike writeFileAtomic, it fails
 * if the directory cannot be flushed, and never overwrites in place, because a node relies on the file being durable.
 */
export async function replaceFile(path: string, contents: string | Uint8Array, assertHeld?: AssertHeld): Promise<void> {
  const unfinished = `${path}.new`;
  assertHeld?.();
  const file = await open(unfinished, "w");
  try {
    assertHeld?.(); // The next holder would use this same file.
    await file.writeFile(contents);
    await flushFile(file.fd);
  } finally {
    await file.close();
  }
  assertHeld?.();
  renameSync(unfinished, path);
  await syncDirectory(dirname(path));
}

/** Flushes an existing file. */
export async function syncFile(path: string): Promise<void> {
  const file = await open(path, "r+");
  try {
    await flushFileData(file.fd);
  } finally {
    await file.close();
  }
}

/** The same for a caller that cannot wait for a promise. */
export function syncFileNow(path: string): void {
  const file = openSync(path, "r+");
  try {
    fdatasyncSync(file);
  } finally {
    closeSync(file);
  }
}
