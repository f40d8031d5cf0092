// Recognizes the target of a restore that is running or was killed, which would otherwise open as a new, empty store.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { KvorumError } from "@kvorum/base";

/** A subdirectory of the target, which exists from the start of a restore to its end. */
export const RESTORING_DIRECTORY = ".restoring";

/** @throws KvorumError data_mismatch */
export function refuseUnfinishedRestore(directory: string): void {
  if (existsSync(join(directory, RESTORING_DIRECTORY))) {
    throw new KvorumError("data_mismatch", `cannot open ${directory}: a restore into it has not finished`, {
      remedy: "wait for kvorum restore; if it was killed, empty the directory and run it again",
    });
  }
}
