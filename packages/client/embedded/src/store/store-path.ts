// Finds the directory of the store at a path.
//
// In Deno a path is one file, which programs create with makeTempFile() or remove to start over. A kvorum store is a
// directory. So the file holds the id of a sibling directory, and a new file gets a new directory.
import { randomBytes } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readFileSync, realpathSync, statSync, truncateSync } from "node:fs";
import { dirname, format, join, parse } from "node:path";
import { KvorumError } from "@kvorum/base";

/** Processes that find the file empty at the same time each append a line. The first line counts. */
const POINTER = /^kvorum store ([0-9a-f]{16})\n(?:kvorum store [0-9a-f]{16}\n)*$/;
/** Enough for the lines of 2,000 such processes. A larger file is another program's database, and is not read into memory. */
const POINTER_BYTES_MAX = 65_536;

/**
 * The directory of the store at `path`. Where there is none yet, the file is created. Concurrent calls agree on the result.
 * @throws KvorumError data_mismatch — the file holds something else; disk_failed
 */
export function storeFolderOf(path: string): string {
  try {
    return followPointer(withoutTrailingSlash(path));
  } catch (error) {
    throw pathErrorFrom(error, path);
  }
}

/**
 * The canonical directory of the store at `path`. Where there is nothing yet, a directory is created.
 * @throws as storeFolderOf
 */
export function provideStoreFolder(path: string): string {
  try {
    const directory = existsSync(withoutTrailingSlash(path)) ? storeFolderOf(path) : path;
    mkdirSync(directory, { recursive: true });
    // The native version also returns the canonical case on a case-insensitive file system.
    return realpathSync.native(directory);
  } catch (error) {
    throw pathErrorFrom(error, path);
  }
}

function followPointer(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) {
    return path;
  }
  const sizeBytes = stats?.size ?? 0;
  // A pipe or a device has the size 0 too, and must not be written to.
  const canBePointer = (stats?.isFile() ?? true) && sizeBytes <= POINTER_BYTES_MAX;
  if (canBePointer && sizeBytes === 0) {
    mkdirSync(dirname(path), { recursive: true });
    const line = `kvorum store ${randomBytes(8).toString("hex")}\n`;
    // Overwriting could replace the id of a store that another process already writes to.
    appendFileSync(path, line, { flush: true });
    // Releases up to 0.6.0 accept only one line.
    truncateSync(path, line.length);
  }
  const id = canBePointer ? POINTER.exec(readFileSync(path, "utf8"))?.[1] : undefined;
  if (id === undefined) {
    throw new KvorumError("data_mismatch", `open ${path}: the file is not a kvorum store, and was left unchanged`, {
      remedy: "open another path; `kvorum import --from-deno` copies Deno's SQLite database",
    });
  }
  return join(`${realpathSync(path)}.kvorum`, id);
}

/** Deno accepts a slash after the name of its file. resolve() would also remove `..`, which is wrong after a symlink. */
function withoutTrailingSlash(path: string): string {
  return format(parse(path));
}

function pathErrorFrom(cause: unknown, path: string): KvorumError {
  return cause instanceof KvorumError
    ? cause
    : new KvorumError("disk_failed", `open ${path}: ${KvorumError.from(cause).message}`, {
        cause,
        remedy: "open a path in a writable directory with free space",
      });
}
