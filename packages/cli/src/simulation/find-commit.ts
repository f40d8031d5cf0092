// Identifies the code version, without which a seed is not reproducible.
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { KVORUM_FOLDER } from "@kvorum/runtime/files";
import { VERSION } from "../version.ts";

/** The commit in a clone, the version anywhere else. */
export function findCommit(): string {
  // An installed kvorum may be inside an application's repository.
  if (!existsSync(join(KVORUM_FOLDER, ".git"))) {
    return `v${VERSION}`;
  }
  try {
    const words = ["describe", "--always", "--dirty"];
    return execFileSync("git", words, {
      cwd: KVORUM_FOLDER,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  } catch {
    // No git on this machine.
    return `v${VERSION}`;
  }
}
