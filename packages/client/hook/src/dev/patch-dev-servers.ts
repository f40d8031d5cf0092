// Lets several copies of a development server run in one project, and watch its files.

// Lets several copies of a development server run in the project. Vite, Astro and Next allow one per directory by default.
import fs, { existsSync, readFileSync, realpathSync } from "node:fs";
import module, { syncBuiltinESMExports } from "node:module";
import { dirname, join, resolve, sep } from "node:path";
import { deno, replaceProperty } from "./deno-api.ts";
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

/** Hides the cluster's files from the application's file watchers, which would otherwise wake at every KV write. */
export function patchFileWatchers(dataDirectory: string): void {
  const isHidden = (...parts: readonly unknown[]): boolean =>
    (resolve(...parts.map((part) => String(part ?? ""))) + sep).startsWith(dataDirectory + sep);
  const { watch } = fs;
  replaceProperty(fs, "watch", (...parameters: Parameters<typeof watch>) => {
    const watcher = watch(...parameters);
    const emit = watcher.emit.bind(watcher);
    replaceProperty(watcher, "emit", (event: string, ...rest: unknown[]) =>
      event === "change" && isHidden(parameters[0], rest[1]) ? false : emit(event, ...rest),
    );
    return watcher;
  });
  syncBuiltinESMExports();
  if (deno !== undefined) {
    const { watchFs } = deno;
    replaceProperty(deno, "watchFs", (...parameters: unknown[]) => {
      const watcher = watchFs(...parameters);
      const nativeNext = watcher.next.bind(watcher);
      replaceProperty(watcher, "next", async () => {
        for (;;) {
          const result = await nativeNext();
          if (result.done || !result.value.paths.some((path) => isHidden(path))) {
            return result;
          }
        }
      });
      return watcher;
    });
  }
}
