// Builds the published CLI before the long tests, which start it thousands of times: it starts four times faster than
// the sources.
import { spawnSync } from "node:child_process";
import { REPOSITORY_FOLDER } from "../tidy/source-files.ts";

/** Called once by vitest, before the first test file. */
export function setup(): void {
  const { status, stdout, stderr } = spawnSync("tsdown", ["--no-dts"], { cwd: REPOSITORY_FOLDER, encoding: "utf8" });
  if (status !== 0) {
    throw new Error(`kvorum cannot be built:\n${stdout}${stderr}`);
  }
}
