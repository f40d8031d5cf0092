// One process per data directory. The kernel lock (kernel-lock.ts) excludes others. The file `lock` records which
// process has the directory open, and in which boot. If it still exists at the next start, the last shutdown was
// unclean, or the directory is a copy of an open one.
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { codeOf, KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { findFileId } from "../disk/file-id.ts";
import { isRunning, NO_PROCESS, ownProcessIdentity, type ProcessIdentity } from "../disk/process-identity.ts";
import { LOCK_POLL_INTERVAL_MS, LOCK_WAIT_MS } from "../limits.ts";
import { findLockHolder, lockFileIn, tryKernelLock } from "./kernel-lock.ts";

export interface DirectoryLock {
  /** The previous holder, if it shut down uncleanly. */
  readonly abandonedBy: ProcessIdentity | undefined;
  /**
   * False after release, and once the directory was deleted, moved or replaced. Its path may then lead to the files of another
   * holder, so nothing is recorded any more.
   */
  isHeld(): boolean;
  /** Records a clean shutdown. Precondition: the state is flushed and will not change. */
  markClean(): void;
  /** Restores the original record, so that an unclean shutdown is still detected. */
  restoreRecord(): void;
  /** Records an unknown boot, so that the next holder does not trust unflushed data. */
  distrust(): void;
  release(): void;
}

/** The contents of the file `lock`. */
interface LockMark extends ProcessIdentity {
  /** The directory that the process locked, since the file is copied with it. Absent in the marks of 2dd0e12 and earlier. */
  readonly directoryId?: string | undefined;
  /** Absent in the marks of 0.8.0 and earlier, whose embedded stores serve no other process. */
  readonly canShare?: true;
}

/** Waits up to `waitMs` for the holder to end. @throws KvorumError data_locked */
export async function acquireDirectoryLock(directory: string, waitMs = LOCK_WAIT_MS): Promise<DirectoryLock> {
  const path = join(directory, "lock");
  const lock = await waitForKernelLock(directory, path, waitMs);
  // Read after the attempt: the previous holder may have ended, or a contender may have won, in the meantime.
  const abandonedBy = await readMark(path);
  if (lock === null) {
    throw lockedBy(path, abandonedBy);
  }
  const { isHeld, release } = lock;
  const record = (mark: LockMark | undefined): void => {
    if (isHeld()) {
      writeMark(path, mark);
    }
  };
  try {
    record({ ...ownProcessIdentity(), hasKernelLock: true, canShare: true, directoryId: findFileId(directory) });
  } catch (error) {
    release();
    throw error;
  }
  return {
    abandonedBy,
    isHeld,
    markClean: () => record(undefined),
    restoreRecord: () => record(abandonedBy),
    distrust: () => record({ pid: NO_PROCESS, startTicks: null, bootId: null }),
    release,
  };
}

/** Does not acquire the lock. @throws KvorumError data_locked */
export async function assertNotLocked(directory: string): Promise<void> {
  const path = join(directory, "lock");
  const mark = await readMark(path);
  if (
    mark !== undefined &&
    isRunning(mark) &&
    (isCertainlyHeld(directory, mark) || findLockHolder(directory) !== undefined)
  ) {
    throw lockedBy(path, mark);
  }
}

async function waitForKernelLock(
  directory: string,
  markPath: string,
  waitMs: number,
): ReturnType<typeof tryKernelLock> {
  const deadlineMs = realTime.nowMs() + waitMs;
  for (;;) {
    const mark = await readMark(markPath);
    const lock = mark !== undefined && isCertainlyHeld(directory, mark) ? null : await tryKernelLock(directory);
    if (lock !== null || realTime.nowMs() >= deadlineMs) {
      return lock;
    }
    await new Promise((resolve) => realTime.setTimeout(resolve, LOCK_POLL_INTERVAL_MS));
  }
}

/**
 * The kernel lock decides if the mark was written for another directory, or has no start time, so that its pid may have
 * been reused. A process of 32358b2 holds no kernel lock.
 */
function isCertainlyHeld(directory: string, mark: LockMark): boolean {
  const isCopy = mark.directoryId !== undefined && mark.directoryId !== findFileId(directory);
  if (isCopy || !isRunning(mark)) {
    return false;
  }
  return mark.hasKernelLock !== true || (mark.startTicks !== null && mayHaveOpen(mark.pid, lockFileIn(directory)));
}

/** A process outlives its hold on a directory if the thread that opened it was terminated, which leaves the mark behind. */
function mayHaveOpen(pid: number, path: string): boolean {
  const descriptors = `/proc/${pid}/fd`;
  try {
    const id = findFileId(path);
    return id === undefined || readdirSync(descriptors).some((name) => findFileId(join(descriptors, name)) === id);
  } catch {
    return true; // It is another user's process.
  }
}

function writeMark(path: string, mark: LockMark | undefined): void {
  if (mark === undefined) {
    rmSync(path, { force: true });
  } else {
    writeFileSync(path, JSON.stringify(mark));
  }
}

async function readMark(path: string): Promise<LockMark | undefined> {
  try {
    return parseMark(await readFile(path, "utf8"));
  } catch (error) {
    if (codeOf(error) === "ENOENT") {
      return undefined;
    }
    throw error;
  }
}

/** A malformed mark was torn by a crash, and counts as a dead process. */
function parseMark(text: string): LockMark {
  const gone: ProcessIdentity = { pid: NO_PROCESS, startTicks: null, bootId: null };
  try {
    const fields: unknown = JSON.parse(text);
    return isMark(fields) ? fields : gone;
  } catch {
    return gone;
  }
}

function isMark(fields: unknown): fields is LockMark {
  return (
    typeof fields === "object" &&
    fields !== null &&
    "pid" in fields &&
    typeof fields.pid === "number" &&
    "startTicks" in fields &&
    (fields.startTicks === null || typeof fields.startTicks === "string") &&
    "bootId" in fields &&
    (fields.bootId === null || typeof fields.bootId === "string") &&
    (!("directoryId" in fields) || typeof fields.directoryId === "string")
  );
}

function lockedBy(path: string, mark: LockMark | undefined): KvorumError {
  const isEarlierRelease = mark !== undefined && mark.pid !== NO_PROCESS && mark.canShare !== true;
  const release = isEarlierRelease ? { isEarlierRelease } : {};
  return mark !== undefined && isRunning(mark)
    ? new KvorumError("data_locked", `${path} is held by the running process ${mark.pid}`, {
        details: { pid: mark.pid, ...release },
        remedy: "stop that process, or use another directory",
      })
    : new KvorumError("data_locked", `${path} is held by a process of another container`, {
        details: release,
        remedy: "stop that container, or use another directory",
      });
}
