// Identifies the process that owns containers, as a label, so that a later process can check whether it is still
// running.
//
// A pid alone is not enough: pids are reused, and reset by a reboot. Linux provides the process start time and the boot
// id; elsewhere these are empty and only the pid is used.
import { hostname } from "node:os";
import { findProcessInfo, readKernelBootId } from "@kvorum/runtime/platform";

/** Identifies this process: host, boot id, pid and start time, separated by slashes. */
export function currentOwner(): string {
  return [hostname(), readKernelBootId(), process.pid, findProcessInfo(process.pid)?.startTicks].join("/");
}

/** Whether that process has certainly exited. False for another host's process, or an unknown label format. */
export function hasEnded(owner: string): boolean {
  const [host, boot, pidText, startedAt, ...rest] = owner.split("/");
  const pid = Number(pidText);
  if (host !== hostname() || startedAt === undefined || rest.length > 0 || !Number.isSafeInteger(pid) || pid <= 0) {
    return false;
  }
  const found = boot === (readKernelBootId() ?? "") ? findProcessInfo(pid) : undefined;
  return found === undefined || (found.startTicks ?? "") !== startedAt;
}
