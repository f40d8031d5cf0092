// Identifies a process to other processes, which may run on another machine or in another container.
import { readlinkSync } from "node:fs";
import { hostname } from "node:os";
import { isThisBoot, readBootId, readKernelBootId } from "./boot-id.ts";
import { hasCertainlyExited, type NamespacedProcess } from "./pid-namespace.ts";
import { findProcessInfo } from "./process-table.ts";

/** As the lock file of a data directory stores it. Its pid is assumed to be valid here. */
export interface ProcessIdentity {
  readonly pid: number;
  /** When the process started, in clock ticks since boot; null if the system does not report it. */
  readonly startTicks: string | null;
  /** Null if it is unknown. */
  readonly bootId: string | null;
}

/** As a temporary database stores it. */
export interface ScopedProcessIdentity extends ProcessIdentity {
  /** Where the pid is valid. Containers share their host's boot id, and may share its name. */
  readonly pidScope: string;
}

/** The last form is that of a holder record. */
type StoredProcess = ProcessIdentity | ScopedProcessIdentity | (NamespacedProcess & { readonly bootId: string | null });

export function readProcessIdentity(): ProcessIdentity {
  const { pid } = process;
  return { pid, startTicks: findProcessInfo(pid)?.startTicks ?? null, bootId: readBootId() };
}

export function readScopedProcessIdentity(): ScopedProcessIdentity {
  return { ...readProcessIdentity(), pidScope: readPidScope() };
}

/** `unknown`: it cannot be seen from here. A suspended process is alive. */
export function livenessOf(stored: StoredProcess): "alive" | "ended" | "unknown" {
  if ("pidNamespace" in stored) {
    return isThisBoot(stored.bootId) && hasCertainlyExited(stored) ? "ended" : "unknown";
  }
  const { bootId, pid, startTicks } = stored;
  // The lock files of early releases name no boot where there is no /proc.
  const mayBeThisBoot = bootId === null ? readKernelBootId() === null : isThisBoot(bootId);
  if (!mayBeThisBoot || ("pidScope" in stored && stored.pidScope !== readPidScope())) {
    return "unknown";
  }
  const found = findProcessInfo(pid);
  const isSame =
    found !== undefined && (found.startTicks === null || startTicks === null || found.startTicks === startTicks);
  return isSame ? "alive" : "ended";
}

function readPidScope(): string {
  try {
    return `${hostname()} ${readlinkSync("/proc/self/ns/pid")}`;
  } catch {
    return hostname(); // only Linux has pid namespaces
  }
}
