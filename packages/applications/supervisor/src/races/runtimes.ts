// Which runtime a races file or a script needs, and the command that starts it.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { IS_CLONE, KVORUM_DIRECTORY, provideBuildTool } from "@kvorum/runtime/files";
import { flagsOfTasks } from "./task-flags.ts";

export type Runtime = "deno" | "node";

const BUNDLE = "races-process.mjs";

/** The likelier one first. The other is tried if the file does not load, since a Deno project needs no manifest. */
export function chooseRuntimes(file: string): readonly Runtime[] {
  for (const directory of ancestorsOf(file)) {
    if (findDenoConfigIn(directory) !== undefined || existsSync(join(directory, "deno.lock"))) {
      return ["deno", "node"];
    }
    if (existsSync(join(directory, "package.json"))) {
      break;
    }
  }
  return ["node", "deno"];
}

export interface RuntimeCommand {
  readonly executable: string;
  readonly args: readonly string[];
  readonly environment?: NodeJS.ProcessEnv;
}

/** To be tried in this order, while the file does not load. */
export function commandsOf(runtime: Runtime, file: string): readonly RuntimeCommand[] {
  const directories = ancestorsOf(file);
  const flags = flagsOfTasks(runtime, dirname(file));
  if (runtime === "node") {
    const args = [...flags, "--enable-source-maps", "--no-warnings"];
    const tsconfig = directories.map((directory) => join(directory, "tsconfig.json")).find(existsSync);
    const loader = pathToFileURL(createRequire(import.meta.url).resolve("tsx")).href;
    return [
      {
        executable: process.execPath,
        args: [...args, "--import", loader],
        environment: { TSX_TSCONFIG_PATH: tsconfig },
      },
      // Without "type": "module", tsx takes a file for CommonJS and refuses a top-level await. Node looks at its syntax.
      { executable: process.execPath, args },
    ];
  }
  const installed = directories.map((directory) => join(directory, "node_modules", "deno", "deno")).find(existsSync);
  // Deno would look for the configuration beside the main module, which is kvorum's.
  const config = directories.map(findDenoConfigIn).find((path) => path !== undefined);
  const hasManifest = directories.some((directory) => existsSync(join(directory, "package.json")));
  // Without any manifest, kvorum's package.json would make Deno expect the `npm:` imports in a node_modules directory.
  const ownFlags =
    config !== undefined ? ["--config", config] : hasManifest ? [] : ["--node-modules-dir=none", "--no-config"];
  const hasConfigFlag = flags.some((flag) => flag.startsWith("--config="));
  const args = ["run", "--allow-all", "--quiet", ...flags, ...(hasConfigFlag ? [] : ownFlags)];
  return [{ executable: installed ?? "deno", args }];
}

/** The published package includes a bundle. In a clone, Node runs the sources, and Deno a bundle built into `temporaryDirectory`. */
export async function programFor(runtime: Runtime, temporaryDirectory: string): Promise<string> {
  if (!IS_CLONE) {
    return join(import.meta.dirname, BUNDLE);
  }
  if (runtime === "node") {
    return join(import.meta.dirname, "races-process.ts");
  }
  const tsdown = await provideBuildTool("tsdown");
  const args = [tsdown, "--filter", "races-process", "--out-dir", temporaryDirectory, "--no-clean"];
  await promisify(execFile)(process.execPath, args, { cwd: KVORUM_DIRECTORY });
  return join(temporaryDirectory, BUNDLE);
}

function findDenoConfigIn(directory: string): string | undefined {
  return ["deno.json", "deno.jsonc"].map((name) => join(directory, name)).find(existsSync);
}

function ancestorsOf(path: string): readonly string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...ancestorsOf(parent)];
}
