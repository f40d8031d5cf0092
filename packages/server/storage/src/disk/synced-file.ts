// Durable writes of files and directory entries.
import { closeSync, fdatasyncSync, openSync } from "node:fs";
import { open, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { syncDirectory } from "@kvorum/runtime/platform";

/**
 * Atomically creates or replaces a small file: a crash leaves either the old or the new contents. Unlike writeFileAtomic, it fails
 * if the directory cannot be flushed, and never overwrites in place, because a node relies on the file being durable.
 */
export async function replaceFile(path: string, contents: string | Uint8Array): Promise<void> {
  const unfinished = `${path}.new`;
  const file = await open(unfinished, "w");
  try {
    await file.writeFile(contents);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(unfinished, path);
  await syncDirectory(dirname(path));
}

/** Flushes an existing file. */
export async function syncFile(path: string): Promise<void> {
  const file = await open(path, "r+");
  try {
    await file.datasync();
  } finally {
    await file.close();
  }
}

/** The same for a process that is exiting, and so cannot wait for a promise. */
export function syncFileNow(path: string): void {
  const file = openSync(path, "r+");
  try {
    fdatasyncSync(file);
  } finally {
    closeSync(file);
  }
}
