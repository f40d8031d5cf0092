// Identifies a process and the boot in which it runs, for the lock file of a data directory.
import { findProcessInfo, isThisBoot, readBootId, readKernelBootId } from "@kvorum/runtime/platform";

/** A placeholder for a process that is known to be dead. */
export const NO_PROCESS = 0;

export interface ProcessIdentity {
  readonly pid: number;
  /** When the process started, in clock ticks since boot; null if the system does not report it. */
  readonly startTicks: string | null;
  /** Null: unknown. */
  readonly bootId: string | null;
  /** Absent in the lock files of release 0.1.0 and earlier. */
  readonly hasKernelLock?: true;
}

export function ownProcessIdentity(): ProcessIdentity {
  return { pid: process.pid, startTicks: findProcessInfo(process.pid)?.startTicks ?? null, bootId: readBootId() };
}

/** Whether the process may still be running. Processes in other containers are not visible. */
export function isRunning({ pid, startTicks, bootId }: ProcessIdentity): boolean {
  // Without /proc, earlier releases recorded no boot.
  const mayBeThisBoot = bootId === null ? readKernelBootId() === null : isThisBoot(bootId);
  const found = mayBeThisBoot ? findProcessInfo(pid) : undefined;
  return found !== undefined && (found.startTicks === null || startTicks === null || found.startTicks === startTicks);
}
