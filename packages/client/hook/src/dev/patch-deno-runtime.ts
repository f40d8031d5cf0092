// Patches of what only Deno has: web workers, Deno.cron, and the @deno/kv package.

import module from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { mustExist } from "@kvorum/base";
import { KvU64 } from "@kvorum/sdk";
import { createDenoKv, type KvBackend } from "../kv.ts";
import { type DenoApi, isPermitted, mapArguments, replaceProperty } from "./deno-api.ts";
import type { HookParts } from "./hook-parts.ts";
import { CRON_METHOD, type Header } from "./recording.ts";

const REPLACEMENTS = "kvorum.denoKvPackage";
const PATCHED_FILE = /\/@deno\/kv\/(?<build>esm|script)\/(?<file>npm|kv_u64)\.js$/;

/**
 * Replaces openKv and KvU64 of the npm package @deno/kv in Node. A global `Deno` would redirect it too, but would make other
 * libraries take Node for Deno.
 */
export function patchDenoKvPackage(open: (path: string | undefined) => Promise<KvBackend>): void {
  // Loader hooks slow down every import, so only programs that have the package get one.
  if (![process.argv[1] ?? "main.js", "main.js"].some((file) => canResolvePackage(resolve(file)))) {
    return;
  }
  const openKv = async (path?: string): Promise<unknown> => createDenoKv(await open(path || undefined));
  Reflect.set(globalThis, Symbol.for(REPLACEMENTS), { openKv, _KvU64: KvU64 });
  const registerHooks = mustExist(module.registerHooks, "module.registerHooks of Node 22.15");
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      const { build, file } = PATCHED_FILE.exec(url)?.groups ?? {};
      if (file === undefined) {
        return loaded;
      }
      const name = file === "npm" ? "openKv" : "_KvU64";
      const assignment = `${build === "esm" ? "" : "exports."}${name} = globalThis[Symbol.for("${REPLACEMENTS}")].${name};`;
      return { ...loaded, source: `${loaded.source}\n${assignment}\n` };
    },
  });
}

/** Symbol.for() of this is a global with the URL of a wrapped worker. */
const WORKER_URL = "kvorum.workerUrl";

/**
 * Loads the preload into web workers, which do not inherit it. They start from a wrapper module, and get their
 * location back.
 */
export function patchDenoWorker(preloadPath: string): void {
  mapArguments(globalThis, "Worker", ([specifier, options]) => {
    // A worker that may not read the preload starts unchanged. Deno then refuses to open a local database in it.
    const canLoad =
      String(specifier).startsWith("file:") &&
      (Object(options).deno?.permissions ?? "inherit") === "inherit" &&
      isPermitted({ name: "read", path: preloadPath });
    if (!canLoad) {
      return [specifier, options];
    }
    const setUrl = moduleOf(`globalThis[Symbol.for("${WORKER_URL}")] = ${JSON.stringify(specifier)};`);
    const imports = [setUrl, pathToFileURL(preloadPath), specifier].map((url) => `import ${JSON.stringify(url)};`);
    return [moduleOf(imports.join("")), options];
  });
  const ownUrl: string | undefined = Reflect.get(globalThis, Symbol.for(WORKER_URL));
  if (ownUrl !== undefined) {
    replaceProperty(globalThis, "location", new URL(ownUrl));
    for (const name of ["fetch", "Request", "Worker"]) {
      mapArguments(globalThis, name, ([url, ...rest]) => [
        typeof url === "string" ? (URL.parse(url, ownUrl)?.href ?? url) : url,
        ...rest,
      ]);
    }
  }
}

/** Runs Deno.cron jobs in one copy only, and records them. */
export function patchDenoCron(deno: DenoApi, { config, recorder, http }: HookParts): void {
  const { cron } = deno;
  if (cron === undefined) {
    return;
  }
  const wrap = (name: string, handler: () => unknown): (() => unknown) => {
    const run = (headers: readonly Header[]): Promise<unknown> =>
      recorder.record("cron", `cron ${name}`, (request) => {
        http?.received(request, { method: CRON_METHOD, path: name, headers, copyBodyTo: () => {} });
        return handler();
      });
    http?.scheduled?.(name, run);
    // The other copies register an empty job, so that they validate the arguments and stay alive in the same way.
    return () => (config.runsCron ? run([]) : undefined);
  };
  replaceProperty(deno, "cron", (name: string, ...rest: (object | (() => unknown))[]) =>
    cron(name, ...rest.map((given) => (typeof given === "function" ? wrap(name, () => given()) : given))),
  );
}

function canResolvePackage(fromFile: string): boolean {
  try {
    module.createRequire(fromFile).resolve("@deno/kv");
    return true;
  } catch {
    return false;
  }
}

function moduleOf(source: string): string {
  return `data:text/javascript,${encodeURIComponent(source)}`;
}
