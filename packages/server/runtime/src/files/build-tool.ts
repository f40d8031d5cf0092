// The build tools of a clone. `npm run demo` does not install them, so the first command that needs one does.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { KVORUM_DIRECTORY } from "./kvorum-directory.ts";

const PROGRAMS = { tsdown: "tsdown/dist/run.mjs", vite: "vite/bin/vite.js" } as const;

/**
 * The path of the tool's program. The progress of an installation goes to stderr.
 * @throws KvorumError unreachable — it is missing and cannot be installed
 */
export async function provideBuildTool(name: keyof typeof PROGRAMS): Promise<string> {
  const program = join(KVORUM_DIRECTORY, "node_modules", PROGRAMS[name]);
  if (!existsSync(program)) {
    const setup = join(KVORUM_DIRECTORY, "tools", "setup.mjs");
    await once(spawn(process.execPath, [setup], { stdio: ["ignore", "ignore", "inherit"] }), "exit");
  }
  if (!existsSync(program)) {
    throw new KvorumError("unreachable", `this command needs ${name}, which could not be installed`, {
      remedy: `run npm install in ${KVORUM_DIRECTORY}`,
    });
  }
  return program;
}
