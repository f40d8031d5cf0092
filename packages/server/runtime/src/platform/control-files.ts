// Stop, pause and resume without POSIX signals: a request is a file in a directory that the process polls.
//
// Unlike an RPC, a file reaches a process that is paused or still starting, and needs no token.
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export type ControlSignal = "SIGTERM" | "SIGSTOP" | "SIGCONT";

/** Names the directory to a child process. */
export const CONTROL_DIRECTORY_VARIABLE = "KVORUM_CONTROL_DIRECTORY";

const STOP = "stop";
const PAUSE = "pause";
/** The process renames PAUSE to this, and is blocked until it is removed. */
const PAUSED = "paused";
/** Two checks for a file at this interval cost an idle process next to nothing. */
const POLL_MS = 100;

/** Before a process starts: requests to its predecessor do not apply to it. */
export function clearControlFiles(directory: string): void {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
}

export function signalByFile(directory: string, signal: ControlSignal): void {
  if (signal === "SIGCONT") {
    // In this order, so that a concurrent rename leaves neither.
    rmSync(join(directory, PAUSE), { force: true });
    rmSync(join(directory, PAUSED), { force: true });
  } else if (signal === "SIGTERM" || !isPausedByFile(directory)) {
    writeFileSync(join(directory, signal === "SIGTERM" ? STOP : PAUSE), "");
  }
}

export function isPausedByFile(directory: string): boolean {
  return existsSync(join(directory, PAUSED));
}

/** Blocks the event loop during a pause, and calls `onStop` for each request to stop. */
export function obeyControlFiles(directory: string, onStop: () => void): void {
  const neverNotified = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  setInterval(() => {
    if (take(join(directory, PAUSE), join(directory, PAUSED))) {
      while (isPausedByFile(directory)) {
        Atomics.wait(neverNotified, 0, 0, POLL_MS);
      }
    }
    if (take(join(directory, STOP), join(directory, "stopping"))) {
      onStop();
    }
  }, POLL_MS).unref();
}

/** False also if the request was just withdrawn, or Windows still has the file open: the next poll tries again. */
function take(request: string, taken: string): boolean {
  if (!existsSync(request)) {
    return false;
  }
  try {
    renameSync(request, taken);
    return true;
  } catch {
    return false;
  }
}
