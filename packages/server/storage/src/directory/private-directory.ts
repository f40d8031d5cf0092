// A data directory that kvorum creates is accessible only to its owner, and Git ignores it.
import { mkdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { codeOf } from "@kvorum/base";
import { writeToFile } from "../disk/write-to-file.ts";

const OWNER_ONLY_DIRECTORY_MODE = 0o700;

/** An existing directory is the user's choice, and stays as it is. Missing parents get the usual mode, since they may hold other files. */
export function providePrivateDirectory(directory: string): void {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory()) {
    return;
  }
  try {
    mkdirSync(directory, { mode: OWNER_ONLY_DIRECTORY_MODE });
  } catch (error) {
    // The parent is touched only if it is missing: Deno may have no permission for it.
    if (codeOf(error) === "ENOENT") {
      mkdirSync(dirname(directory), { recursive: true });
    }
    // With `recursive` it also succeeds if another process has just created the directory. Any other error recurs.
    mkdirSync(directory, { mode: OWNER_ONLY_DIRECTORY_MODE, recursive: true });
  }
  writeToFile(join(directory, ".gitignore"), "*\n", { flag: "a" });
}
