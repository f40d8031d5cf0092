// Which runtime a races file needs, and the command that starts it.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { KVORUM_FOLDER, provideBuildTool } from "@kvorum/cluster";

export type Runtime = "deno" | "node";

const BUNDLE = "races-process.mjs";

/** The likelier one first. The other is tried if the file does not load, since a Deno project needs no manifest. */
export function chooseRuntimes(file: string): readonly Runtime[] {
  for (const folder of ancestorsOf(file)) {
    if (findDenoConfigIn(folder) !== undefined || existsSync(join(folder, "deno.lock"))) {
      return ["deno", "node"];
    }
    if (existsSync(join(folder, "package.json"))) {
      break;
    }
  }
  return ["node", "deno"];
}

/** The executable and its options. */
export function commandOf(runtime: Runtime, file: string): readonly [string, ...string[]] {
  if (runtime === "node") {
    return [process.execPath, "--experimental-transform-types", "--enable-source-maps", "--no-warnings"];
  }
  const folders = ancestorsOf(file);
  const installed = folders.map((folder) => join(folder, "node_modules", "deno", "deno")).find(existsSync);
  // Deno would look for the configuration beside the main module, which is kvorum's.
  const config = folders.map(findDenoConfigIn).find((path) => path !== undefined);
  return [installed ?? "deno", "run", "--allow-all", "--quiet", ...(config === undefined ? [] : ["--config", config])];
}

/** The published package includes a bundle. In a clone, Node runs the sources, and Deno a bundle built into `temporaryFolder`. */
export async function programFor(runtime: Runtime, temporaryFolder: string): Promise<string> {
  if (!import.meta.url.endsWith(".ts")) {
    return join(import.meta.dirname, BUNDLE);
  }
  if (runtime === "node") {
    return join(import.meta.dirname, "races-process.ts");
  }
  const tsdown = await provideBuildTool("tsdown");
  const words = [tsdown, "--filter", "races-process", "--out-dir", temporaryFolder, "--no-clean"];
  await promisify(execFile)(process.execPath, words, { cwd: KVORUM_FOLDER });
  return join(temporaryFolder, BUNDLE);
}

function findDenoConfigIn(folder: string): string | undefined {
  return ["deno.json", "deno.jsonc"].map((name) => join(folder, name)).find(existsSync);
}

function ancestorsOf(path: string): readonly string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...ancestorsOf(parent)];
}
