// Lets several copies of a development server run in the project. Vite, Astro and Next allow one per directory by default.
import { existsSync, readFileSync, realpathSync } from "node:fs";
import module from "node:module";
import { dirname, join } from "node:path";
import { deno } from "./deno-api.ts";
import type { HookConfig } from "./protocol.ts";

const PROGRAM = /[\\/](?<tool>vite|astro)(?:\.m?js)?$/;
const NEXT_PROGRAM = /[\\/](?:\.bin[\\/]next$|next[\\/]dist[\\/])/;
const NEXT_FILE = /\/next\/dist\/(?:server|lib\/typescript)\/(?<name>\w+)\.js$/;

/** Vite, Astro and Next allow one server per directory by default. */
export function patchDevServers({ region, port, copyPorts }: HookConfig): void {
  const isFirst = port === copyPorts[0];
  const [, program = "", subcommand = "-"] = process.argv;
  const tool = PROGRAM.exec(program)?.groups?.tool;
  if (tool === "astro" && subcommand === "dev" && !isFirst) {
    process.argv.push("--ignore-lock");
  } else if (tool === "vite" && subcommand !== "optimize" && hasViteLock(program)) {
    // The first copy too: the flag is part of the key of the dependency cache that they share.
    process.argv.push("--bypass-lock");
  } else if (deno === undefined && !isFirst && NEXT_PROGRAM.test(program)) {
    giveNextOwnOutput(region);
  }
}

/** An earlier Vite refuses the flag. */
function hasViteLock(program: string): boolean {
  const cli = join(dirname(realpathSync(program)), "..", "dist", "node", "cli.js");
  return existsSync(cli) && readFileSync(cli, "utf8").includes("--bypass-lock");
}

/** Next locks its output directory, and only its configuration names another. That name must not get into the project's files. */
function giveNextOwnOutput(region: string): void {
  const additions: Readonly<Record<string, string>> = {
    config: `const loadShared = loadConfig;
      loadConfig = async (phase, ...rest) => {
        const config = await loadShared(phase, ...rest);
        const distDir = require("node:path").join(config.distDirRoot ?? config.distDir, ${JSON.stringify(`kvorum-${region}`)});
        return phase === "phase-development-server" ? { ...config, distDir } : config;
      };`,
    writeConfigurationDefaults: "writeConfigurationDefaults = async () => {};",
    writeAppTypeDeclarations: "writeAppTypeDeclarations = async () => {};",
  };
  module.registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      const name = NEXT_FILE.exec(url)?.groups?.name ?? "";
      return Object.hasOwn(additions, name) ? { ...loaded, source: `${loaded.source}\n${additions[name]}\n` } : loaded;
    },
  });
}
