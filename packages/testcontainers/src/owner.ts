// The process that containers belong to, as text for a label, so that a later process can tell whether it still lives.
//
// A pid alone is not enough: it is given out again, and a reboot forgets it. Linux says when a process started and which
// boot this is; elsewhere those two are left empty and the pid has to do.
import { hostname } from "node:os";
import { findProcessInfo, readKernelBootId } from "@kvorum/runtime/platform";

/** This process: host, boot, pid and start, with slashes between them. */
export function currentOwner(): string {
  return [hostname(), readKernelBootId(), process.pid, findProcessInfo(process.pid)?.startTicks].join("/");
}

/** Whether that process has ended for certain. One of another host, or of a form unknown here, is never said to have. */
export function hasEnded(owner: string): boolean {
  const [host, boot, pidText, startedAt, ...rest] = owner.split("/");
  const pid = Number(pidText);
  if (host !== hostname() || startedAt === undefined || rest.length > 0 || !Number.isSafeInteger(pid) || pid <= 0) {
    return false;
  }
  const found = boot === (readKernelBootId() ?? "") ? findProcessInfo(pid) : undefined;
  return found === undefined || (found.startTicks ?? "") !== startedAt;
}
