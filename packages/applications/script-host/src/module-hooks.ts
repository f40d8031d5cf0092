// The module hooks and the compiler of this thread. The hooks pass each import to the loader of the current run.
import { readFileSync } from "node:fs";
import module, { type LoadHookSync, type ModuleHooks, type ResolveHookSync } from "node:module";
import { outsideScript } from "./context.ts";
import { KVORUM_SOURCES, registerDenoHooks, setRewriter } from "./deno-modules.ts";

export interface HookedLoader {
  readonly resolve: ResolveHookSync;
  /** Whether the script has imported the module, directly or not. */
  has(url: string): boolean;
  /** Undefined if the module runs as it is written. */
  findRewrite(url: string): ((source: string) => string) | undefined;
}

export const IS_DENO: boolean = "deno" in process.versions;
const TYPESCRIPT = /\.m?ts(?:\?|$)/;
/** An import of anything but kvorum and Node, an `application`, or an imported name that may be a type without `type`. */
const NEEDS_COMPILER =
  /\b(?:from|import)\s*\(?\s*["'](?!kvorum[/"']|node:)|\bapplication\s*[:(,]|\bimport\s*\{(?:[^}]*,)?\s*[A-Z]/;
/** TypeScript that is more than types: enums, namespaces, parameter properties, decorators, assertions in angle brackets and `import =`. */
const NOT_ERASABLE =
  /\b(?:enum|namespace|module|accessor)\s+\w|\bconstructor\s*\(|^\s*@\w|[=(,:]\s*<\w|\b(?:import\s+\w+|export)\s*=/m;

let loader: HookedLoader | undefined;
let hooks: ModuleHooks | undefined;
let hasCompiler = IS_DENO;

const resolve: ResolveHookSync = (specifier, context, next) =>
  loader === undefined ? next(specifier, context) : loader.resolve(specifier, context, next);

export function setLoader(next: HookedLoader): void {
  loader = next;
}

export function registerModuleHooks(): void {
  if (hooks === undefined) {
    if (IS_DENO) {
      registerDenoHooks();
      setRewriter((url) => loader?.findRewrite(url));
    }
    hooks = module.registerHooks({ resolve, ...(!IS_DENO && { load: loadStripped }) });
  }
}

/**
 * Lets tsx compile from now on, if the script needs it. tsx knows enums, JSX, imports of types without `type`, imports without a suffix,
 * and tsconfig.json. But it also compiles every later import of the thread, such as a clone's sources or other test files, and starts slower.
 * So Node runs a script that needs no more than stripped types. Call it before any module is evaluated.
 */
export async function chooseCompiler(script: string): Promise<void> {
  if (hasCompiler || !needsCompiler(script)) {
    return;
  }
  hasCompiler = true;
  hooks?.deregister();
  process.setSourceMapsEnabled(true);
  (await importModule<typeof import("tsx/esm/api")>("tsx/esm/api")).register();
  hooks = module.registerHooks({ resolve, load: loadCompiled });
}

/** A bundle with a code cache has no loader for import(), so its launcher provides one. */
export function importModule<Exports>(specifier: string): Promise<Exports> {
  return Reflect.get(globalThis, Symbol.for("kvorum.import"))?.(specifier) ?? import(specifier);
}

function needsCompiler(file: string): boolean {
  const source = readFileSync(file, "utf8").replaceAll(KVORUM_SOURCES, "kvorum/");
  return NEEDS_COMPILER.test(source) || (TYPESCRIPT.test(file) && NOT_ERASABLE.test(source));
}

const loadCompiled: LoadHookSync = (url, context, next) => {
  // What tsx does while it compiles, such as writing its cache, is not the script's work.
  const loaded = outsideScript(() => next(url, context));
  const rewrite = loader?.findRewrite(url);
  return rewrite && loaded.source ? { ...loaded, source: rewrite(String(loaded.source)) } : loaded;
};

const loadStripped: LoadHookSync = (url, context, next) => {
  if (!loader?.has(url) || !TYPESCRIPT.test(url)) {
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
