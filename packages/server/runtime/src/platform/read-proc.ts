// Reads a file of Linux's /proc.
import { readFileSync } from "node:fs";

/** Null on other systems, and for a process that has ended. */
export function readProc(path: string): string | null {
  // Elsewhere a directory of that name has another format, or under Wine describes the host's processes.
  if (process.platform !== "linux") {
    return null;
  }
  try {
    return readFileSync(`/proc/${path}`, "utf8");
  } catch {
    return null;
  }
}
