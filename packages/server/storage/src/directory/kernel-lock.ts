// A lock that the kernel releases when its process ends, on every platform and across containers that share a directory.
//
// Node has no flock. LMDB keeps a table of its readers under such locks, so the holder is the only reader of an empty environment.
// It works everywhere, and earlier releases use it. Its holder also takes the lock of tryDescriptorLock, which it cannot lose.

import { spawnSync } from "node:child_process";
import { closeSync, constants, existsSync, openSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { codeOf, KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { LOCK_ATTEMPTS_MAX, LOCK_BACKOFF_MS_MAX } from "../limits.ts";
import { type BinaryDatabase, closeEnvironment, openEnvironment } from "../lmdb/environment.ts";

const FLOCK_PATHS = ["/usr/bin/flock", "/bin/flock"];
/** The exit code of `flock -n` for a lock that is held, in util-linux and BusyBox. */
const EXIT_CODE_HELD = 1;
/** The flag of open() that takes an exclusive lock, from macOS's fcntl.h. */
const O_EXLOCK = 0x20;

const ANY_KEY = Uint8Array.of(1);
/** A reader in LMDB's list: pid, thread and transaction. */
const READER_PATTERN = /^\s*(\d+) \S+ \S+$/gm;

/** @returns a function that releases the lock; null if another process or thread holds it */
export async function tryKernelLock(dataDirectory: string): Promise<(() => void) | null> {
  const directory = lockDirectoryIn(dataDirectory);
  await mkdir(directory, { recursive: true });
  const releaseDescriptor = tryDescriptorLock(dirname(directory));
  if (releaseDescriptor === null) {
    return null;
  }
  let environment: BinaryDatabase | null = null;
  try {
    environment = await becomeOnlyReader(directory);
  } finally {
    if (environment === null) {
      releaseDescriptor();
    }
  }
  return (
    environment &&
    ((): void => {
      if (environment !== null) {
        void closeEnvironment(environment);
        environment = null;
        releaseDescriptor();
      }
    })
  );
}

async function becomeOnlyReader(directory: string): Promise<BinaryDatabase | null> {
  for (let attempt = 0; attempt < LOCK_ATTEMPTS_MAX; attempt++) {
    const environment = await openAnew(directory);
    // Checked first, because a process of another container with the holder's pid cannot become a reader beside it.
    const wasFree = readersOf(environment).length === 0;
    if (wasFree) {
      environment.get(ANY_KEY);
      if (readersOf(environment).length === 1) {
        return environment;
      }
    }
    await closeEnvironment(environment);
    if (!wasFree) {
      break;
    }
    // Several contenders became readers at once; all of them back off.
    await new Promise((resolve) => realTime.setTimeout(resolve, Math.random() * LOCK_BACKOFF_MS_MAX));
  }
  return null;
}

/** The pid of the process that has this data directory open, in that process's own container. */
export function findLockHolder(dataDirectory: string): number | undefined {
  const directory = lockDirectoryIn(dataDirectory);
  if (!existsSync(join(directory, "data.mdb"))) {
    return undefined;
  }
  const environment = openEnvironment({ directory, noSync: true });
  try {
    return readersOf(environment)[0];
  } finally {
    void environment.close(); // synchronous, since no transaction was begun
  }
}

/** A file that the holder keeps open, so that no other file can get its inode. */
export function lockFileIn(dataDirectory: string): string {
  return join(lockDirectoryIn(dataDirectory), "lock.mdb");
}

function lockDirectoryIn(dataDirectory: string): string {
  return join(dataDirectory, "log", "holder");
}

/** A power failure may leave a torn file. It has no holder then, and no data. */
async function openAnew(directory: string): Promise<BinaryDatabase> {
  try {
    return openEnvironment({ directory, noSync: true });
  } catch (error) {
    if (KvorumError.from(error).code !== "data_corrupt") {
      throw error;
    }
    await rm(directory, { recursive: true });
    await mkdir(directory);
    return openEnvironment({ directory, noSync: true });
  }
}

function readersOf(environment: BinaryDatabase): readonly number[] {
  // Removes the entries of processes that have ended.
  environment.readerCheck();
  return [...environment.readerList().matchAll(READER_PATTERN)].map(([, pid]) => Number(pid));
}

/**
 * A lock that belongs to one file descriptor (flock). LMDB's locks belong to the process, which loses them when it
 * closes any descriptor of their file, as a program does that copies its own store. Node has no call for it. macOS
 * takes it as a flag of open. On Linux the program `flock` takes it on an inherited descriptor, and it stays with the
 * descriptor when that program ends. On Windows LMDB's own locks already belong to a handle.
 * @returns a function that releases it, also where the system offers no such lock; null if it is held
 */
export function tryDescriptorLock(directory: string): (() => void) | null {
  if (process.platform === "win32") {
    return () => undefined;
  }
  const descriptor = openLocking(directory);
  if (descriptor !== null && process.platform === "linux" && isRefusedByFlock(descriptor)) {
    closeSync(descriptor);
    return null;
  }
  return descriptor === null ? null : () => closeSync(descriptor);
}

function openLocking(directory: string): number | null {
  try {
    const lockFlags = process.platform === "darwin" ? O_EXLOCK | constants.O_NONBLOCK : 0;
    return openSync(directory, constants.O_RDONLY | lockFlags);
  } catch (error) {
    const code = codeOf(error);
    return code === "EAGAIN" ? null : openSync(directory, constants.O_RDONLY);
  }
}

/** Deno passes no descriptors to programs, and would ask for a permission. */
function isRefusedByFlock(descriptor: number): boolean {
  const program = "deno" in process.versions ? undefined : FLOCK_PATHS.find((path) => existsSync(path));
  try {
    const ended = program && spawnSync(program, ["-n", "0"], { stdio: [descriptor, "ignore", "pipe"] });
    // Other failures, such as a file system without these locks, print a message.
    return Boolean(ended && ended.status === EXIT_CODE_HELD && ended.stderr.length === 0);
  } catch {
    return false; // Node's permission model forbids child processes.
  }
}
