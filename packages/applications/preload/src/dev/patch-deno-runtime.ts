// Patches of what only Deno has: web workers and Deno.cron.

import { pathToFileURL } from "node:url";
import { replaceProperties } from "@kvorum/host/replace-properties";
import { isPermitted } from "@kvorum/runtime";
import { type DenoApi, mapArguments } from "./deno-api.ts";
import type { HookParts } from "./hook-parts.ts";
import { CRON_METHOD, type Header } from "./recording.ts";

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
    replaceProperties(globalThis, { location: new URL(ownUrl) });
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
  replaceProperties(deno, {
    cron: (name: string, ...rest: (object | (() => unknown))[]) =>
      cron(name, ...rest.map((given) => (typeof given === "function" ? wrap(name, () => given()) : given))),
  });
}

function moduleOf(source: string): string {
  return `data:text/javascript,${encodeURIComponent(source)}`;
}
