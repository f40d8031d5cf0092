// The CPU time of processes, user and system, over all their threads. It is read from /proc, so it needs Linux.
import { readFileSync } from "node:fs";

/** Linux reports times in hundredths of a second (USER_HZ), whatever the kernel's own tick is. */
const TICK_MS = 10;

/** The CPU time so far, in ms, of the running processes `pids` and of the children of this process that have exited. */
export function readCpuMs(pids: readonly number[]): number {
  const read = (pid: number): CpuTimes => parseStat(readFileSync(`/proc/${pid}/stat`, "utf8"));
  return pids.reduce((sumMs, pid) => sumMs + read(pid).ownMs, read(process.pid).childrenMs);
}

interface CpuTimes {
  readonly ownMs: number;
  readonly childrenMs: number;
}

/** Fields 14 to 17 of proc_pid_stat(5). Field 2, the command's name in parentheses, may contain any character. */
export function parseStat(text: string): CpuTimes {
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const [user = 0, system = 0, childrenUser = 0, childrenSystem = 0] = fields.slice(11, 15).map(Number);
  return { ownMs: (user + system) * TICK_MS, childrenMs: (childrenUser + childrenSystem) * TICK_MS };
}
