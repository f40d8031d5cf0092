// Identifies a process to other processes, which may run on another machine or in another container.
import { readlinkSync } from "node:fs";
import { hostname } from "node:os";
import { isThisBoot, readBootId } from "./boot-id.ts";
import { findProcessInfo } from "./process-table.ts";

export interface ProcessIdentity {
  readonly bootId: string;
  /** Where the pid is valid. Containers share their host's boot id, and may share its name. */
  readonly pidScope: string;
  readonly pid: number;
  readonly startTicks: string | null;
}

export function readProcessIdentity(): ProcessIdentity {
  const { pid } = process;
  return { bootId: readBootId(), pidScope: readPidScope(), pid, startTicks: findProcessInfo(pid)?.startTicks ?? null };
}

/** `unknown`: its pid means nothing to this process. A suspended process is alive. */
export function livenessOf({ bootId, pidScope, pid, startTicks }: ProcessIdentity): "alive" | "ended" | "unknown" {
  if (!isThisBoot(bootId) || pidScope !== readPidScope()) {
    return "unknown";
  }
  const found = findProcessInfo(pid);
  return found !== undefined && (found.startTicks ?? startTicks) === startTicks ? "alive" : "ended";
}

function readPidScope(): string {
  try {
    return `${hostname()} ${readlinkSync("/proc/self/ns/pid")}`;
  } catch {
    return hostname(); // only Linux has pid namespaces
  }
}
