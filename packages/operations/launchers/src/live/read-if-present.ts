// Reads a cluster's file, which another command may delete at any moment. A check before the read would prove nothing.
import { existsSync, readFileSync } from "node:fs";
import { codeOf } from "@kvorum/base";

/** Null if the file does not exist, or its directory cannot be examined. */
export function readIfPresent(file: string): string | null {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT" || !existsSync(file)) {
      return null;
    }
    throw error;
  }
}
