// Tells a copy of a file from the same file seen through another mount or kernel.
//
// No single attribute does. A mount may renumber inodes, copies keep the time of modification, chown sets the time of the last status
// change, and most shared file systems have no creation time. All times are the file system's, never those of a process.
import { fstatSync, statSync, utimesSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { isPermitted } from "@kvorum/runtime";
import { RESERVED_INODE_MAX } from "../limits.ts";

/** How much rounding can make two views of a file's time differ, in ms. */
const FILE_TIME_MS = 1;
/** The same through a mount that shows whole seconds. FAT has steps of two. */
const COARSE_FILE_TIME_MS = 2_000;

export interface FileOrigin {
  readonly inode: string;
  readonly createdAtMs: number;
  /** The inodes of the directories above the file, if it is on a local file system. A mount that shows one keeps the numbers. */
  readonly ancestors: readonly string[];
}

export interface FileLocation {
  readonly path: string;
  readonly isLocal: boolean;
}

/** Precondition: the file was just created. */
export function readFileOrigin(descriptor: number, { path, isLocal }: FileLocation): FileOrigin {
  const { ino, mtimeMs } = fstatSync(descriptor, { bigint: true });
  return { inode: String(ino), createdAtMs: Number(mtimeMs), ancestors: isLocal ? listAncestors(path) : [] };
}

/** macOS moves the creation time of a copy back to the time of modification that it preserves, so that must be later. */
export function postdateFile(path: string, { createdAtMs }: FileOrigin): void {
  const seconds = (createdAtMs + 2 * COARSE_FILE_TIME_MS) / 1000;
  try {
    utimesSync(path, seconds, seconds);
  } catch {
    // Some mounts forbid it. A copy may then be refused, which is safe.
  }
}

/** Also false if that cannot be told. */
export function isCertainlyCopy({ path, isLocal }: FileLocation, origin: FileOrigin): boolean {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
  if (stats === undefined || String(stats.ino) === origin.inode) {
    return false;
  }
  const latestMs = origin.createdAtMs + (origin.createdAtMs % 1000 === 0 ? COARSE_FILE_TIME_MS : FILE_TIME_MS);
  return isLocal
    ? stats.birthtimeMs > latestMs
    : stats.ctimeMs > latestMs && listAncestors(path).some((inode) => origin.ancestors.includes(inode));
}

/** On the file's device. */
function listAncestors(file: string): readonly string[] {
  const inodes: string[] = [];
  try {
    const { dev } = statSync(file, { bigint: true });
    const mayRead = (path: string): boolean => isPermitted({ name: "read", path });
    for (let path = dirname(resolve(file)); path !== dirname(path) && mayRead(path); path = dirname(path)) {
      const stats = statSync(path, { bigint: true });
      if (stats.dev === dev && stats.ino > RESERVED_INODE_MAX) {
        inodes.push(String(stats.ino));
      }
    }
  } catch {
    // This process may not look further up.
  }
  return inodes;
}
