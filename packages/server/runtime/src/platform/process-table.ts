// What the operating system tells about another process. Without /proc that is only whether its pid is in use.
import { readdirSync, statSync } from "node:fs";
import { codeOf } from "@kvorum/base";
import { readProc } from "./read-proc.ts";

export interface ProcessInfo {
  /** `ending`: it is exiting, and it or its other threads may still hold its files. */
  readonly state: "running" | "stopped" | "ending";
  /** In clock ticks since boot; tells a process from a later one with the same pid. Null without a process table. */
  readonly startTicks: string | null;
  /** Null without a process table. */
  readonly commandLine: string | null;
}

/** Positions after the command name in /proc/PID/stat: fields 3, 9, 20 and 22 of proc(5). */
const STATE_FIELD = 0;
const FLAGS_FIELD = 6;
const THREADS_FIELD = 17;
const START_TIME_FIELD = 19;
/** PF_EXITING of the Linux kernel: set before an exiting process loses its command line, and long before it is a zombie. */
const EXITING_FLAG = 0x4;

export function hasProcessTable(): boolean {
  return readProc("self/stat") !== null;
}

/** The pids of this user's processes; empty without a process table. */
export function listOwnProcesses(): readonly number[] {
  const pids = hasProcessTable() ? readdirSync("/proc").map(Number).filter(Number.isInteger) : [];
  return pids.filter((pid) => statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid === process.getuid?.());
}

/** Whether the working directory of a process was deleted; false if that cannot be examined. */
export function hasDeletedDirectory(pid: number): boolean {
  try {
    return statSync(`/proc/${pid}/cwd`).nlink === 0;
  } catch {
    return false;
  }
}

/** Undefined if no such process runs. */
export function findProcessInfo(pid: number): ProcessInfo | undefined {
  if (!(pid > 0)) {
    return undefined;
  }
  // Read first, so that the flags explain a command line that has just become empty.
  const commandLine = (readProc(`${pid}/cmdline`) ?? "").replaceAll("\0", " ");
  const stat = readProc(`${pid}/stat`);
  if (stat === null) {
    // Also where /proc hides the processes of other users.
    return isInUse(pid) ? { state: "running", startTicks: null, commandLine: null } : undefined;
  }
  // The command name is in parentheses, and may contain any character.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const isZombie = fields[STATE_FIELD] === "Z" || fields[STATE_FIELD] === "X";
  if (isZombie && Number(fields[THREADS_FIELD]) <= 1) {
    return undefined;
  }
  const liveState = fields[STATE_FIELD] === "T" ? "stopped" : "running";
  return {
    state: isZombie || (Number(fields[FLAGS_FIELD]) & EXITING_FLAG) !== 0 ? "ending" : liveState,
    startTicks: fields[START_TIME_FIELD] ?? null,
    commandLine,
  };
}

/** A process that has just ended is no error. On Windows every signal kills. */
export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (codeOf(error) !== "ESRCH") {
      throw error;
    }
  }
}

function isInUse(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return codeOf(error) === "EPERM";
  }
}
