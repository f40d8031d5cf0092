// Imports a scenario script, and with it the application's modules.
import { existsSync, readFileSync } from "node:fs";
import module from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { installRoutedOpenKv, pinOpenKv } from "@kvorum/sim-cluster/routing";
import { prepareForScripts } from "../script/script-host.ts";

const KVORUM_MODULE = /^kvorum(?:\/|$)/;
/** kvorum's own modules: TypeScript in a clone, and bundles in the package. */
const KVORUM_SOURCES = new URL("../../../../", import.meta.url).href;

let imports = 0;

/**
 * `kvorum` and its subpaths resolve to the running command's own, so the file needs no local installation. TypeScript is loaded as a
 * module regardless of package.json, even in node_modules, which holds the bundled scenarios of an installed kvorum. Each call
 * evaluates the user's modules again, so that a run does not see what another left in their variables.
 * @throws whatever a module throws, or Node when there is none or it cannot be parsed
 */
export async function importScript(file: string): Promise<unknown> {
  if (module.registerHooks === undefined) {
    throw new Error(
      `a TypeScript scenario needs Node 22 or newer, found ${process.version}; YAML scenarios work with this version`,
    );
  }
  prepareForScripts();
  installRoutedOpenKv();
  // An application that imports kvorum/register would otherwise open a store of its own.
  const imported = new AbortController();
  pinOpenKv(imported.signal);
  const query = imports++ === 0 ? "" : `?import=${imports}`;
  const hooks = module.registerHooks({
    resolve: (specifier, context, next) => {
      const found = KVORUM_MODULE.test(specifier)
        ? next(specifier, { ...context, parentURL: import.meta.url })
        : next(withTypeScriptSuffix(specifier, context.parentURL), context);
      const isUsers = /^file:[^?#]+$/.test(found.url) && !found.url.startsWith(KVORUM_SOURCES);
      const isImported = !context.conditions.includes("require") && !found.url.includes("/node_modules/");
      return isUsers && isImported ? { ...found, url: `${found.url}${query}` } : found;
    },
    load: (url, context, next) =>
      /\.ts(?:\?|$)/.test(url) && !url.startsWith(KVORUM_SOURCES)
        ? { format: "module", source: stripTypes(readFileSync(fileURLToPath(url), "utf8")), shortCircuit: true }
        : next(url, context),
  });
  try {
    return await import(pathToFileURL(file).href);
  } finally {
    hooks.deregister();
    imported.abort();
  }
}

/** A project with a compiler or a bundler imports db.ts as "./db.js" or "./db". */
function withTypeScriptSuffix(specifier: string, parentUrl: string | undefined): string {
  if (!specifier.startsWith(".") || parentUrl === undefined || !/\.ts(?:\?|$)/.test(parentUrl)) {
    return specifier;
  }
  const exists = (candidate: string): boolean => existsSync(new URL(candidate, parentUrl));
  const candidates = specifier.endsWith(".js")
    ? [specifier, specifier.replace(/js$/, "ts")]
    : [`${specifier}.ts`, `${specifier}/index.ts`];
  return candidates.find(exists) ?? specifier;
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
