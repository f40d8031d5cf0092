// Imports a scenario script, and with it the application's modules.
import { readFileSync } from "node:fs";
import module from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { codeOf } from "@kvorum/base";
import { HANDLE_ROUTER, installRoutedOpenKv, pinOpenKv } from "@kvorum/sim-cluster/routing";
import { prepareForScripts } from "../script/script-host.ts";

const KVORUM_MODULE = /^kvorum(?:\/|$)/;
/** kvorum's own modules: TypeScript in a clone, and bundles in the package. */
const KVORUM_SOURCES = new URL("../../../../", import.meta.url).href;

/** Node cannot load a module for these reasons, which a compiler or a bundler would accept. */
const COMPILER_CODES: readonly unknown[] = ["ERR_MODULE_NOT_FOUND", "ERR_UNSUPPORTED_DIR_IMPORT"];

let imports = 0;

/**
 * `kvorum` and its subpaths resolve to the running command's own, so the file needs no local installation. Each call evaluates the
 * user's modules again, so that a run does not see what another left in their variables.
 * @throws whatever a module throws, or Node when there is none or it cannot be parsed
 */
export async function importScript(file: string): Promise<unknown> {
  prepareForScripts();
  installRoutedOpenKv();
  // An application that imports kvorum/register would otherwise open a store of its own.
  const imported = new AbortController();
  pinOpenKv(imported.signal);
  try {
    return await importAnew(file, { stripsTypes: true });
  } catch (thrown) {
    if (!(thrown instanceof SyntaxError || COMPILER_CODES.includes(codeOf(thrown)))) {
      throw thrown;
    }
    // It takes longer to start, but knows enums, imports of types without `type`, imports without a suffix, and tsconfig.json.
    process.setSourceMapsEnabled(true);
    const unregister = (await import("tsx/esm/api")).register();
    try {
      return await importAnew(file, { stripsTypes: false });
    } finally {
      await unregister();
      // The lines in a report are those of the sources, also after the import.
      process.setSourceMapsEnabled(true);
    }
  } finally {
    imported.abort();
  }
}

/** TypeScript is loaded as an ES module regardless of package.json, even in node_modules, which holds an installed kvorum's scenarios. */
async function importAnew(file: string, { stripsTypes }: { readonly stripsTypes: boolean }): Promise<unknown> {
  if (module.registerHooks === undefined) {
    throw new Error(
      `a TypeScript scenario needs Node 22 or newer, found ${process.version}; YAML scenarios work with this version`,
    );
  }
  // The queue listeners of an earlier import would otherwise take this run's messages.
  HANDLE_ROUTER.generation += 1;
  const query = imports++ === 0 ? "" : `?import=${imports}`;
  const { cache } = module.createRequire(import.meta.url);
  for (const path of Object.keys(cache).filter((it) => isUsers(pathToFileURL(it).href))) {
    delete cache[path];
  }
  const isTypeScript = (url: string): boolean => /\.m?ts(?:\?|$)/.test(url) && !url.startsWith(KVORUM_SOURCES);
  const hooks = module.registerHooks({
    resolve: (specifier, context, next) => {
      const found = next(
        specifier,
        KVORUM_MODULE.test(specifier) ? { ...context, parentURL: import.meta.url } : context,
      );
      // Node caches an ES module by its URL, and a CommonJS module by its path.
      const isEvaluatedAgain = isUsers(found.url) && !context.conditions.includes("require");
      return {
        ...found,
        ...(isTypeScript(found.url) && { format: "module" }),
        url: isEvaluatedAgain ? `${found.url}${query}` : found.url,
      };
    },
    load: (url, context, next) =>
      stripsTypes && isTypeScript(url)
        ? { format: "module", source: stripTypes(readFileSync(fileURLToPath(url), "utf8")), shortCircuit: true }
        : next(url, context),
  });
  try {
    return await import(pathToFileURL(file).href);
  } finally {
    hooks.deregister();
  }
}

/** Packages are evaluated only once. */
function isUsers(url: string): boolean {
  return /^file:[^?#]+$/.test(url) && !url.startsWith(KVORUM_SOURCES) && !url.includes("/node_modules/");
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
