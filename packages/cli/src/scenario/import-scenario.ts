// Imports a scenario module. `kvorum` and `kvorum/scenario` resolve to the running command's own, so the file needs no
// local installation. TypeScript is loaded as a module regardless of package.json, and its types are stripped even in
// node_modules, which holds the bundled scenarios of an installed kvorum.
import { readFileSync } from "node:fs";
import module from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";

const KVORUM_MODULE = /^kvorum(?:\/|$)/;
/** In a clone kvorum itself is TypeScript, which is left to Node. */
const KVORUM_SOURCES = new URL("../../../", import.meta.url).href;

/** @throws whatever the module throws, or Node when there is none or it cannot be parsed */
export async function importScenario(file: string): Promise<unknown> {
  if (module.registerHooks === undefined) {
    throw new Error(
      `a TypeScript scenario needs Node 22 or newer, found ${process.version}; YAML scenarios work with this version`,
    );
  }
  const hooks = module.registerHooks({
    resolve: (specifier, context, next) =>
      next(specifier, KVORUM_MODULE.test(specifier) ? { ...context, parentURL: import.meta.url } : context),
    load: (url, context, next) =>
      url.endsWith(".ts") && !url.startsWith(KVORUM_SOURCES)
        ? { format: "module", source: stripTypes(readFileSync(fileURLToPath(url), "utf8")), shortCircuit: true }
        : next(url, context),
  });
  try {
    return await import(pathToFileURL(file).href);
  } finally {
    hooks.deregister();
  }
}

/** Suppresses Node's warning that this function is experimental; no other warning occurs during the call. */
function stripTypes(source: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return module.stripTypeScriptTypes(source);
  } finally {
    process.emitWarning = emitWarning;
  }
}
