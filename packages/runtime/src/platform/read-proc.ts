// Reads a file of Linux's /proc.
import { readFileSync } from "node:fs";

/** Null on other systems, and for a process that has ended. */
export function readProc(path: string): string | null {
  try {
    return readFileSync(`/proc/${path}`, "utf8");
  } catch {
    return null;
  }
}
