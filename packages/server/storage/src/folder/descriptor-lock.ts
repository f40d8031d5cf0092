// A lock that belongs to one file descriptor (flock). LMDB's locks belong to the process, which loses them when it closes any
// descriptor of their file, as a program does that copies its own store.
//
// Node has no call for it. macOS takes it as a flag of open. On Linux the program `flock` takes it on an inherited descriptor, and
// it stays with the descriptor when that program ends. On Windows LMDB's own locks already belong to a handle.
import { spawnSync } from "node:child_process";
import { closeSync, constants, existsSync, openSync } from "node:fs";
import { isError } from "@kvorum/base";

const FLOCK_PATHS = ["/usr/bin/flock", "/bin/flock"];
/** Of `flock -n`, in util-linux and BusyBox. */
const EXIT_CODE_HELD = 1;
/** Of macOS's fcntl.h. */
const O_EXLOCK = 0x20;

/** @returns a function that releases it, also where the system offers no such lock; null if it is held */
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
    const code = isError(error) && "code" in error ? error.code : undefined;
    return code === "EAGAIN" ? null : openSync(directory, constants.O_RDONLY);
  }
}

/** Deno passes no descriptors to programs, and would ask for a permission. */
function isRefusedByFlock(descriptor: number): boolean {
  const program = "Deno" in globalThis ? undefined : FLOCK_PATHS.find((path) => existsSync(path));
  try {
    const ended = program && spawnSync(program, ["-n", "0"], { stdio: [descriptor, "ignore", "pipe"] });
    // Other failures, such as a file system without these locks, print a message.
    return Boolean(ended && ended.status === EXIT_CODE_HELD && ended.stderr.length === 0);
  } catch {
    return false; // Node's permission model forbids child processes.
  }
}
