// Builds the published package for the suites that start it: it starts four times faster than the sources.
import { spawnSync } from "node:child_process";
import { REPOSITORY_DIRECTORY } from "../tidy/source-files.ts";

/** Called by vitest for each project, before the first test file. `.ci/run` builds once for all its suites. */
export function setup(): void {
  if (process.env.KVORUM_IS_BUILT !== undefined) {
    return;
  }
  const { status, stdout, stderr } = spawnSync("npm run prepare", {
    cwd: REPOSITORY_DIRECTORY,
    encoding: "utf8",
    shell: true,
  });
  if (status !== 0) {
    throw new Error(`kvorum cannot be built:\n${stdout}${stderr}`);
  }
  process.env.KVORUM_IS_BUILT = "1";
}
