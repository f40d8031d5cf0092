// Finds out whether a process of this kernel has exited, also if it ran in a container.
import { readdirSync, readlinkSync } from "node:fs";
import { findProcessInfo, hasProcessTable } from "./process-table.ts";
import { readProc } from "./read-proc.ts";

/** PROC_PID_INIT_INO of the Linux kernel. This namespace sees the processes of all others. */
export const INITIAL_PID_NAMESPACE = "pid:[4026531836]";
/** The last number is the pid in the process's own namespace (proc(5)). */
const OWN_PID = /^NSpid:.*\s(\d+)$/m;

export interface NamespacedProcess {
  readonly pid: number;
  /** As `readPidNamespace` returned it in that process. */
  readonly pidNamespace: string | null;
  /** Identifies the process if its namespace is unknown. */
  readonly startTicks?: string | null;
}

/** Null if it is unknown. A system without namespaces has one, named after the platform. */
export function readPidNamespace(): string | null {
  if (process.platform !== "linux") {
    return process.platform;
  }
  // After `unshare --pid`, /proc may still list the processes of the parent namespace.
  return hasProcessTable() && readLink("self") === String(process.pid) ? readLink("self/ns/pid") : null;
}

/** Also false if that cannot be seen from here. Precondition: the process was started in this boot. */
export function hasCertainlyExited(wanted: NamespacedProcess): boolean {
  const own = readPidNamespace();
  if (process.platform !== "linux" || (own !== null && own === wanted.pidNamespace)) {
    return (wanted.pidNamespace ?? own) === own && findProcessInfo(wanted.pid) === undefined;
  }
  const isOtherSystem = wanted.pidNamespace?.startsWith("pid:") === false;
  // The mount option hidepid hides other users' processes, such as the first.
  if (isOtherSystem || own !== INITIAL_PID_NAMESPACE || readProc("1/stat") === null) {
    return false;
  }
  return !readdirSync("/proc").some((name) => Number.isInteger(Number(name)) && mayBe(Number(name), wanted));
}

function mayBe(pid: number, wanted: NamespacedProcess): boolean {
  const ownPid = OWN_PID.exec(readProc(`${pid}/status`) ?? "")?.[1];
  const found = ownPid === undefined || Number(ownPid) === wanted.pid ? findProcessInfo(pid) : undefined;
  if (found === undefined) {
    return false;
  }
  if (wanted.pidNamespace === null) {
    return (wanted.startTicks ?? found.startTicks) === found.startTicks;
  }
  // Only its user may read a process's namespace. The first process is in the initial one.
  return pid !== 1 && (readLink(`${pid}/ns/pid`) ?? wanted.pidNamespace) === wanted.pidNamespace;
}

function readLink(path: string): string | null {
  try {
    return readlinkSync(`/proc/${path}`);
  } catch {
    return null;
  }
}
