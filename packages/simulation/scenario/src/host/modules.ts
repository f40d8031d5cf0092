// Loads the user's modules. Node and Deno cache an ES module by its URL, so a query evaluates it again: for another run, or for another
// region's copy of the application. A module passes its query on to those that it imports, also later. Packages are evaluated once.
import { existsSync, readFileSync, realpathSync } from "node:fs";
import module, { type LoadHookSync, type ModuleHooks, type ResolveFnOutput, type ResolveHookSync } from "node:module";
import { relative, resolve as resolvePath } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { realTime } from "@kvorum/runtime";
import { isApplicationSite } from "@kvorum/sdk";
import { outsideScript, scriptContext } from "./context.ts";
import { KVORUM_SOURCES, QUERY, registerDenoHooks, requestSourceMap, requiredUrl } from "./deno-modules.ts";
import { IMPORT_ITERATIONS } from "./limits.ts";
import { canAddLoadHook } from "./load-hooks.ts";

const IS_DENO = "deno" in process.versions;
const KVORUM_MODULE = /^(?:npm:)?kvorum(?:@[^/]*)?(?=\/|$)/;
const DENO_KV_PACKAGE = /^(?:npm:)?@deno\/kv(?:@[^/]*)?$/;
/** Deno fixes the named exports of a built-in module at its first import, which for these precedes the host's patches. */
const PATCHED_BUILTIN = /^node:(?:crypto|zlib|process|(?:fs|timers|dns)(?:\/promises)?)$/;
const TYPESCRIPT = /\.m?ts(?:\?|$)/;
/** An import of anything but kvorum and Node, an `application`, or an imported name that may be a type without `type`. */
const NEEDS_COMPILER =
  /\b(?:from|import)\s*\(?\s*["'](?!kvorum[/"']|node:)|\bapplication\s*[:(,]|\bimport\s*\{(?:[^}]*,)?\s*[A-Z]/;
/** TypeScript that is more than types: enums, namespaces, parameter properties, decorators, assertions in angle brackets and `import =`. */
const NOT_ERASABLE =
  /\b(?:enum|namespace|module|accessor)\s+\w|\bconstructor\s*\(|^\s*@\w|[=(,:]\s*<\w|\b(?:import\s+\w+|export)\s*=/m;

/** The modules that the script has imported, directly or not. A package has no query. */
const queriesByUrl = new Map<string, string | undefined>();
/** The import statements of the modules that were requested since the last call of awaitRequestedModules(). */
const requested = new Set<string>();
/** Also those of kvorum and of the runtime. */
const resolvedUrls = new Set<string>();
let scriptFile = "";
let scriptQuery = "";
/** Not in the async context: Deno resolves nested imports in that of an earlier import. */
let startingQuery: string | undefined;
let hasPackages = false;
let evaluations = 0;
let hooks: ModuleHooks | undefined;
let hasCompiler = IS_DENO;

/** The user's files that the latest script imports itself, and those that its `application` names. */
export const importedFiles = { byScript: new Set<string>(), asApplication: new Set<string>() } as const;

/** Whether a script has loaded a package, whose state, such as a pool of random bytes, a later run in this thread would inherit. */
export function hasLoadedPackages(): boolean {
  return hasPackages;
}

/** Whether a `file:line` is in the latest script, or in one of its own imports beside an `application`. */
export function isScriptLine(place: string | null): boolean {
  const file = resolvePath(place?.replace(/(?:\?.*)?:\d+$/, "") ?? "");
  const { byScript, asApplication } = importedFiles;
  return file === scriptFile || (asApplication.size > 0 && byScript.has(file) && !asApplication.has(file));
}

/** `kvorum` and its subpaths resolve to the running command's own, so the file needs no local installation. */
export async function importScriptModule(file: string): Promise<unknown> {
  scriptQuery = nextQuery("import");
  importedFiles.byScript.clear();
  importedFiles.asApplication.clear();
  scriptFile = realpathSync(file);
  if (!hasCompiler && needsCompiler(scriptFile)) {
    await outsideScript(addCompiler);
  }
  const url = withQuery(pathToFileURL(scriptFile).href, scriptQuery);
  queriesByUrl.set(url, scriptQuery);
  resolvedUrls.add(url);
  try {
    return await importModule(url);
  } finally {
    requested.clear();
    await resetAmbientContext();
  }
}

/** The script's imports get new modules until `load` has settled. One copy at a time. */
export async function importCopy(load: (query: string) => Promise<unknown>): Promise<unknown> {
  startingQuery = nextQuery("copy");
  try {
    return await load(startingQuery);
  } finally {
    startingQuery = undefined;
  }
}

/** @throws Error — the runtime is too old */
export function registerModuleHooks(): void {
  if (module.registerHooks === undefined) {
    throw new Error(
      `a TypeScript scenario needs Node 22.18 or newer, found ${process.version}; YAML scenarios work with this version`,
    );
  }
  if (hooks === undefined) {
    if (IS_DENO) {
      registerDenoHooks();
    }
    hooks = module.registerHooks({ resolve, ...(!IS_DENO && { load: loadStripped }) });
  }
}

/** Decided before any module is evaluated. Node alone starts faster, so it runs a script that needs no more than stripped types. */
function needsCompiler(file: string): boolean {
  const source = readFileSync(file, "utf8").replaceAll(KVORUM_SOURCES, "kvorum/");
  return NEEDS_COMPILER.test(source) || (TYPESCRIPT.test(file) && NOT_ERASABLE.test(source));
}

/** Lets tsx compile from now on. It knows enums, JSX, imports of types without `type`, imports without a suffix, and tsconfig.json. */
async function addCompiler(): Promise<void> {
  hasCompiler = true;
  hooks?.deregister();
  process.setSourceMapsEnabled(true);
  (await importModule<typeof import("tsx/esm/api")>("tsx/esm/api")).register();
  // What tsx does while it compiles, such as writing its cache, is not the script's work.
  const load: LoadHookSync = (url, context, next) => outsideScript(() => next(url, context));
  hooks = module.registerHooks?.({ resolve, ...(canAddLoadHook() && { load }) });
}

export function hasRequestedModules(): boolean {
  return requested.size > 0;
}

/** Resolves when the modules of every import() so far have been read and have begun to run. */
export async function awaitRequestedModules(): Promise<void> {
  while (requested.size > 0) {
    // The missing export fails this import once all modules are read. Importing them would also wait for their top-level awaits,
    // which may need virtual time.
    const source = `import { missing } from "node:os"; ${[...requested].join("")}`;
    requested.clear();
    await importModule(dataUrlOf(source)).catch(() => {});
    for (let i = 0; i < IMPORT_ITERATIONS; i++) {
      await new Promise((resolve) => realTime.setImmediate(resolve));
    }
    await resetAmbientContext();
  }
}

/** Deno runs native callbacks, such as the handler of a mock server, in the async context of the last module that it evaluated. */
async function resetAmbientContext(): Promise<void> {
  if (IS_DENO) {
    await outsideScript(() => import(dataUrlOf(`// ${resolvedUrls.size}`)));
  }
}

/** A bundle with a code cache has no loader for import(), so its launcher provides one. */
function importModule<Exports>(specifier: string): Promise<Exports> {
  return Reflect.get(globalThis, Symbol.for("kvorum.import"))?.(specifier) ?? import(specifier);
}

function nextQuery(kind: "import" | "copy"): string {
  // CommonJS modules are cached by their paths.
  const { cache } = module.createRequire(import.meta.url);
  for (const path of Object.keys(cache).filter((it) => isUsers(pathToFileURL(it).href))) {
    delete cache[path];
  }
  return evaluations++ === 0 && kind === "import" ? "" : `${kind}=${evaluations}`;
}

const resolve: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = "", conditions, importAttributes } = context;
  const caller = scriptContext.getStore();
  if (queriesByUrl.has(specifier) && (parentURL.startsWith("data:") || parentURL.startsWith(KVORUM_SOURCES))) {
    return { ...withFormat({ url: specifier }), shortCircuit: true };
  }
  const isOthers = caller === undefined || !parentURL.startsWith("file:") || parentURL.startsWith(KVORUM_SOURCES);
  if (isOthers && !queriesByUrl.has(parentURL)) {
    return outsideScript(() => next(specifier, context));
  }
  const found = outsideScript(() => resolveForScript(specifier, context, next));
  hasPackages ||= !(isUsers(found.url) || found.url.startsWith(KVORUM_SOURCES) || found.url.startsWith("node:"));
  if (conditions.includes("require")) {
    return found;
  }
  const inherited = queriesByUrl.get(parentURL);
  // A package, such as a router, imports the user's files for the copy that calls it.
  const query = inherited?.startsWith("copy")
    ? inherited
    : (startingQuery ?? inherited ?? caller?.copy?.query ?? scriptQuery);
  const url = isUsers(found.url) ? withQuery(found.url, query) : replacementOf(specifier, found.url, query);
  if (isUsers(found.url) && inherited === scriptQuery && importAttributes?.type === undefined) {
    importedFiles[query === scriptQuery ? "byScript" : "asApplication"].add(fileURLToPath(found.url));
  }
  resolvedUrls.add(url);
  // Deno does not pass the attributes of an import().
  const attributes = { ...(found.url.endsWith(".json") && { type: "json" }), ...importAttributes };
  requested.add(`import ${JSON.stringify(url)} with ${JSON.stringify(attributes)};`);
  if (!/^(?:file|https?):/.test(url) || url.startsWith(KVORUM_SOURCES)) {
    return url === found.url ? found : { url };
  }
  if (IS_DENO && url !== found.url && !queriesByUrl.has(url) && attributes.type === undefined) {
    outsideScript(() => requestSourceMap(url));
  }
  queriesByUrl.set(url, isUsers(found.url) ? query : undefined);
  return withFormat({ ...found, url });
};

/** Adds the line of the import to an error, which neither runtime does. */
const resolveForScript: ResolveHookSync = (specifier, context, next) => {
  if (KVORUM_MODULE.test(specifier)) {
    const name = specifier.replace(KVORUM_MODULE, "kvorum");
    // In a built checkout, the manifest beside the bundles leads to the sources, and the root's to the bundles.
    const parentURL = import.meta.url.endsWith(".ts") ? import.meta.url : `${KVORUM_SOURCES}index.js`;
    return next(name, { ...context, parentURL });
  }
  try {
    const found = next(specifier, context);
    if (!IS_DENO && /^(?:jsr|npm|https?):/.test(found.url)) {
      throw new TypeError(`only Deno can import "${specifier}"`);
    }
    // Under a hook, Deno takes an unknown name for a relative path.
    if (IS_DENO && found.url.startsWith("file:") && !existsSync(new URL(found.url))) {
      throw new TypeError(
        `cannot import "${specifier}": it is no file, no installed package, and not in the import map`,
      );
    }
    return found;
  } catch (thrown) {
    const { parentURL = "", conditions } = context;
    if (thrown instanceof Error && isUsers(parentURL) && !conditions.includes("require")) {
      const path = fileURLToPath(parentURL);
      const line = readFileSync(path, "utf8")
        .split("\n")
        .findIndex((text) => text.replaceAll("'", '"').includes(`"${specifier}"`));
      thrown.message = `${relative(process.cwd(), path)}${line < 0 ? "" : `:${line + 1}`}: ${thrown.message}`;
    }
    throw thrown;
  }
};

function replacementOf(specifier: string, url: string, query: string): string {
  if (IS_DENO && PATCHED_BUILTIN.test(url)) {
    return requiredUrl(url);
  }
  // The package itself calls Deno.openKv only without its option `implementation`.
  return DENO_KV_PACKAGE.test(specifier) && query.startsWith("copy")
    ? dataUrlOf(`export * from ${JSON.stringify(url)}; export const openKv = (path) => Deno.openKv(path || undefined);`)
    : url;
}

/** TypeScript is an ES module regardless of package.json, even in node_modules, which holds an installed kvorum's scenarios. */
function withFormat(found: ResolveFnOutput): ResolveFnOutput {
  return /\.(?:m?ts|[jt]sx)(?:\?|$)/.test(found.url) ? { ...found, format: "module" } : found;
}

const loadStripped: LoadHookSync = (url, context, next) => {
  if (!queriesByUrl.has(url) || !TYPESCRIPT.test(url)) {
    return next(url, context);
  }
  // Node keeps what it strips itself in its compile cache, which saves loading its compiler.
  if (Reflect.get(process.features, "typescript") && !url.includes("/node_modules/")) {
    return { format: "module-typescript", source: readFileSync(new URL(url), "utf8"), shortCircuit: true };
  }
  // Suppresses Node's warning that this function is experimental; no other warning occurs during the call.
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return {
      format: "module",
      source: module.stripTypeScriptTypes(readFileSync(new URL(url), "utf8")),
      shortCircuit: true,
    };
  } finally {
    process.emitWarning = emitWarning;
  }
};

function isUsers(url: string): boolean {
  return /^file:[^#]+$/.test(url) && !url.startsWith(KVORUM_SOURCES) && isApplicationSite([url]);
}

function withQuery(url: string, query: string): string {
  const plain = url.replace(QUERY, "");
  return query === "" ? plain : `${plain}${plain.includes("?") ? "&" : "?"}${query}`;
}

function dataUrlOf(source: string): string {
  return `data:text/javascript,${encodeURIComponent(source)}`;
}
