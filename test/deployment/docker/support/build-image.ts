// Builds the image from the current sources before the container tests, unless KVORUM_IMAGE names one.
import { spawnSync } from "node:child_process";
import { REPOSITORY_DIRECTORY } from "../../../repository/tidy/source-files.ts";

/** Called once by vitest, before the first test file. */
export function setup(): void {
  if (process.env.KVORUM_IMAGE !== undefined) {
    return;
  }
  const { status, stderr } = spawnSync("docker", ["compose", "build", "--quiet", "us-east4-a"], {
    cwd: REPOSITORY_DIRECTORY,
    encoding: "utf8",
  });
  if (status !== 0) {
    throw new Error(`the image cannot be built:\n${stderr}`);
  }
}
