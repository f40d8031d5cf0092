// A shared file system caches names and sizes. Just after the other side has closed a store, its log may look shorter than it is, and
// recovery would take an acknowledged write for an unfinished one.
import { linkSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";

/** A data directory may also contain unrelated trees. */
const OWN_DIRECTORIES = /^(?:log|state-.*|checkpoint-.*|branches)$/;

/** Makes Linux ask the file system again about each file of a data directory. Changes nothing. */
export function refreshAttributes(directory: string): void {
  // No listing has it after a clean shutdown, but a waiting opener has just seen it.
  revalidate(join(directory, "lock"));
  refreshEntries(directory, OWN_DIRECTORIES);
}

function refreshEntries(directory: string, entered?: RegExp): void {
  for (const name of readdirSync(directory)) {
    const path = join(directory, name);
    revalidate(path);
    if ((entered?.test(name) ?? true) && statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
      refreshEntries(path);
    }
  }
}

/** FUSE bypasses its cache to look up a name that is about to be created. */
function revalidate(path: string): void {
  try {
    linkSync(path, path);
  } catch {
    // It always fails: either the source is missing, or the target exists.
  }
}
