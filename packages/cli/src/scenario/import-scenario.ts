// Loads the module of a scenario as its author expects it. `kvorum` and `kvorum/scenario` are those of the command that runs, so
// that a file needs no installation beside it. TypeScript is a module whatever the nearest package.json says, and has its types
// stripped in node_modules too, where the scenarios lie that an installed kvorum comes with.
import { readFileSync } from "node:fs";
import module from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";

const KVORUM_MODULE = /^kvorum(?:\/|$)/;
/** In a clone kvorum itself is TypeScript, and Node's business. */
const KVORUM_SOURCES = new URL("../../../", import.meta.url).href;

/** @throws whatever the module throws, or Node when there is none or it cannot be parsed */
export async function importScenario(file: string): Promise<unknown> {
  if (module.registerHooks === undefined) {
    throw new Error(`a scenario that is a program needs Node 22 or newer, found ${process.version}; YAML works here`);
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

/** Node warns whoever runs a scenario that this function is experimental. Nothing else is said while it works. */
function stripTypes(source: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return module.stripTypeScriptTypes(source);
  } finally {
    process.emitWarning = emitWarning;
  }
}
