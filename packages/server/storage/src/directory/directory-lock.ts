// One process per data directory. The kernel lock (kernel-lock.ts) excludes the processes that it reaches, and the holder record
// (holder-record.ts) all others. The file `lock` (lock-mark.ts) tells the next holder how this one ended.
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { findFileId } from "../disk/file-id.ts";
import { isRunning, NO_PROCESS, ownProcessIdentity, type ProcessIdentity } from "../disk/process-identity.ts";
import { LOCK_POLL_INTERVAL_MS, LOCK_WAIT_MS } from "../limits.ts";
import { beyondLocks, findRecordRefusal, HolderRecord } from "./holder-record.ts";
import { findLockHolder, type KernelLock, lockFileIn, tryKernelLock } from "./kernel-lock.ts";
import { isMarkBeyondLocks, type LockMark, readMark, writeMark } from "./lock-mark.ts";
import { type LockScope, readLockScope } from "./lock-scope.ts";
import { refreshAttributes } from "./refresh-attributes.ts";

export interface DirectoryLock {
  /** The previous holder, if it shut down uncleanly. */
  readonly abandonedBy: ProcessIdentity | undefined;
  /**
   * False after release, and once the directory was deleted, moved or replaced. Its path may then lead to the files of another
   * holder, so nothing is recorded any more. Also false once the holder record was deleted, which admits another holder.
   */
  isHeld(): boolean;
  /** Lets an opener that file locks do not reach learn of the end of this process. */
  markAtExit(): void;
  /** Records a clean shutdown. Precondition: the state is flushed and will not change. */
  markClean(): void;
  /** Restores the original record, so that an unclean shutdown is still detected. */
  restoreRecord(): void;
  /** Records an unknown boot, so that the next holder does not trust unflushed data. */
  distrust(): void;
  release(): void;
}

interface Locks {
  readonly lock: KernelLock;
  readonly holder: HolderRecord;
}

/** Waits up to `waitMs` for the holder to end. @throws KvorumError data_locked */
export async function acquireDirectoryLock(directory: string, waitMs = LOCK_WAIT_MS): Promise<DirectoryLock> {
  const path = join(directory, "lock");
  const scope = readLockScope(directory);
  const { lock, holder } = await waitForLocks(directory, scope, waitMs);
  const release = (): void => {
    try {
      if (lock.isHeld()) {
        holder.remove();
      }
    } finally {
      lock.release();
      holder.stopWatcher();
    }
  };
  const record = (mark: LockMark | undefined): void => {
    if (lock.isHeld()) {
      writeMark(path, mark);
    }
  };
  let abandonedBy: LockMark | undefined;
  try {
    if (!scope.isLocal) {
      refreshAttributes(directory);
    }
    abandonedBy = readMark(path);
    record({
      ...ownProcessIdentity(),
      hasKernelLock: true,
      canShare: true,
      hasRecord: true,
      directoryId: findFileId(directory),
    });
  } catch (error) {
    release();
    throw error;
  }
  return {
    abandonedBy,
    isHeld: () => lock.isHeld() && holder.isInPlace(),
    markAtExit: () => holder.markAtExit(),
    markClean: () => record(undefined),
    restoreRecord: () => record(abandonedBy),
    distrust: () => record({ pid: NO_PROCESS, startTicks: null, bootId: null }),
    release,
  };
}

/** Does not acquire the lock. @throws KvorumError data_locked */
export function assertNotLocked(directory: string): void {
  refuseHolderBeyondLocks(directory);
  const path = join(directory, "lock");
  const mark = readMark(path);
  if (
    mark !== undefined &&
    isRunning(mark) &&
    (isCertainlyHeld(directory, mark) || findLockHolder(directory) !== undefined)
  ) {
    throw lockedBy(path, mark);
  }
}

/**
 * Changes nothing, unlike a test of the kernel lock.
 * @throws KvorumError data_locked — a process that file locks do not reach may have the directory open
 */
export function refuseHolderBeyondLocks(directory: string): void {
  const refusal = existsSync(directory) ? findRefusal(directory, readLockScope(directory)) : undefined;
  if (refusal !== undefined) {
    throw refusal;
  }
}

async function waitForLocks(directory: string, scope: LockScope, waitMs: number): Promise<Locks> {
  const deadlineMs = realTime.nowMs() + waitMs;
  const path = join(directory, "lock");
  for (;;) {
    const mark = readMark(path);
    const refusal = findRefusal(directory, scope);
    const isHeld = refusal !== undefined || (mark !== undefined && isCertainlyHeld(directory, mark));
    const locks = isHeld ? null : await tryLocks(directory, scope);
    if (locks !== null) {
      return locks;
    }
    if (realTime.nowMs() >= deadlineMs) {
      // Read again: a contender may have won in the meantime.
      throw refusal ?? lockedBy(path, readMark(path));
    }
    await new Promise((resolve) => realTime.setTimeout(resolve, LOCK_POLL_INTERVAL_MS));
  }
}

async function tryLocks(directory: string, scope: LockScope): Promise<Locks | null> {
  const holder = new HolderRecord(directory, scope);
  let lock: KernelLock | null = null;
  let locks: Locks | null = null;
  try {
    lock = await tryKernelLock(directory, () => holder.tryBeforeLock());
    locks = lock !== null && holder.tryUnderLock() ? { lock, holder } : null;
    return locks;
  } finally {
    if (locks === null) {
      holder.remove();
      lock?.release();
    }
  }
}

function findRefusal(directory: string, scope: LockScope): KvorumError | undefined {
  const path = join(directory, "lock");
  const mark = readMark(path);
  // Deleting the mark would pass for a clean shutdown.
  return mark !== undefined && isMarkBeyondLocks(path, mark, scope)
    ? beyondLocks(directory, {
        holder: `process ${mark.pid} of kvorum 0.9.0 or earlier`,
        override: `empty the file ${path}`,
      })
    : findRecordRefusal(directory, scope);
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
