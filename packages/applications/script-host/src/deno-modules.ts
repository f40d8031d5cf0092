// Lets Deno load kvorum beside a project whose configuration knows nothing of it. No import map is generated, so the project's own, its
// workspace and its lock file stay in force. This file runs before any package can be imported.
import { Buffer } from "node:buffer";
import { existsSync, readFileSync } from "node:fs";
import module, { type LoadHookSync, type ModuleHooks } from "node:module";
import { pathToFileURL } from "node:url";

/** kvorum's own modules: TypeScript in a clone, and bundles in the package. */
export const KVORUM_SOURCES: string = new URL("../../../", import.meta.url).href;
/** In the URL of a module that is evaluated more than once. */
export const QUERY: RegExp = /[?&](?:import|copy)=\d+$/;

/** The package has bundled those that are ES modules. */
const CLONE_LIBRARIES = new URL(`${KVORUM_SOURCES}../node_modules/`).href;
const REQUIRED = "kvorum-require:";
const ANALYZED = "data:text/javascript,/*analyzed*/";
const BARE = /^(?![./]|[\w+-]+:)/;

/** Modules that Deno has not seen when it analyzed their importer. */
const redirected = new Set<string>();
const unmapped: string[] = [];
let isRegistered = false;
let findRewrite: (url: string) => ((source: string) => string) | undefined = () => undefined;

/** @param find gives a function for a module whose source is to be changed before it is compiled */
export function setRewriter(find: typeof findRewrite): void {
  findRewrite = find;
}

/** The URL of an ES module with the exports that require() gives when the module is first imported. */
export function requiredUrl(id: string): string {
  return `${REQUIRED}${encodeURIComponent(id)}`;
}

/**
 * Deno finds a module's source map only under a URL that it has analyzed, and under hooks it analyzes only what an import() reaches
 * without them. So this imports a module that names the URL, and that is loaded as an empty one. Call it when the URL is resolved:
 * Deno analyzes in the order of the requests, so that the module cannot run before.
 */
export function requestSourceMap(url: string): void {
  if (unmapped.push(url) === 1) {
    queueMicrotask(() => {
      const imports = unmapped.splice(0).map((it) => `import ${JSON.stringify(it)};`);
      // The module's own import reports its errors.
      import(`${ANALYZED}${encodeURIComponent(imports.join(""))}`).catch(() => {});
    });
  }
}

export function registerDenoHooks(): void {
  if (isRegistered) {
    return;
  }
  isRegistered = true;
  module.registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = "", conditions } = context;
      const isOwn = parentURL.startsWith(KVORUM_SOURCES) || parentURL.startsWith(CLONE_LIBRARIES);
      if (conditions.includes("require") || !isOwn || !BARE.test(specifier)) {
        // A scope of an import map may name one file.
        return next(specifier, { ...context, parentURL: context.parentURL?.replace(QUERY, "") });
      }
      const id = module.createRequire(parentURL).resolve(specifier);
      const url = module.isBuiltin(id) ? `node:${specifier}` : preferEsModule(pathToFileURL(id).href, specifier);
      redirected.add(url);
      return { url: url.startsWith("file:") && !isEsModule(url) ? requiredUrl(id) : url, shortCircuit: true };
    },
  });
  let loadHook: ModuleHooks | undefined = module.registerHooks({ load });
  // Under a load hook, Deno's require() compiles JSON and addons as JavaScript, and fails on the imports of an ES module.
  const apply = (loadRequired: () => void, self: unknown, values: []): void => {
    const suspended = loadHook;
    suspended?.deregister();
    loadHook = undefined;
    try {
      loadRequired.apply(self, values);
    } finally {
      loadHook = suspended && module.registerHooks({ load });
    }
  };
  Reflect.set(module.prototype, "load", new Proxy(Reflect.get(module.prototype, "load"), { apply }));
}

/** With a load hook, Deno does not refuse the imports that only a resolve hook knows. */
const load: LoadHookSync = (url, context, next) => {
  if (url.startsWith(REQUIRED)) {
    return {
      format: "module",
      source: reexport(decodeURIComponent(url.slice(REQUIRED.length))),
      shortCircuit: true,
    };
  }
  if (url.startsWith(ANALYZED)) {
    return { format: "module", source: "", shortCircuit: true };
  }
  if (url.startsWith("data:text/javascript,")) {
    return { format: "module", source: decodeURIComponent(url.slice(url.indexOf(",") + 1)), shortCircuit: true };
  }
  if (!url.startsWith("file:")) {
    return next(url, context);
  }
  const built = findBuiltSource(url);
  const rewrite = findRewrite(url);
  if (built !== undefined) {
    return { format: "module", source: rewrite?.(built) ?? built, shortCircuit: true };
  }
  const sourceUrl = rewrite === undefined ? fileUrlOf(url) : rewrittenUrl(new URL(url), rewrite);
  if (sourceUrl !== url) {
    // Called for its effect: Deno analyzes this URL, and takes the module's source from there.
    next(sourceUrl, context);
  }
  // Without a source, Deno compiles the file itself.
  return { format: undefined, shortCircuit: true };
};

/** A redirected module is analyzed only if `next` gets another URL. An empty fragment makes one that names the same file. */
function fileUrlOf(moduleUrl: string): string {
  return redirected.has(moduleUrl) ? `${moduleUrl}#` : moduleUrl.replace(QUERY, "");
}

/** Deno compiles no source that a hook returns, but it does compile a data URL. The module keeps its own URL. */
function rewrittenUrl(file: URL, rewrite: (source: string) => string): string {
  const type = /\.([jt]sx)$/.exec(file.pathname)?.[1] ?? (/\.m?ts$/.test(file.pathname) ? "typescript" : "javascript");
  return `data:text/${type};base64,${Buffer.from(rewrite(readFileSync(file, "utf8"))).toString("base64")}`;
}

/**
 * A build may write TypeScript with a source map, as Nuxt's does. Deno would apply that map to the lines of its own compilation,
 * whereas stripping the types keeps every position.
 */
function findBuiltSource(url: string): string | undefined {
  try {
    const source =
      /\.m?ts(?:\?|$)/.test(url) && !url.startsWith(KVORUM_SOURCES) ? readFileSync(new URL(url), "utf8") : "";
    return /^\/\/# sourceMappingURL=/m.test(source) ? module.stripTypeScriptTypes(source) : undefined;
  } catch {
    return undefined; // Deno compiles the file, or reports why it cannot
  }
}

/**
 * The `import` target of a library in a clone. Its CommonJS build may require() an ES module, and Deno deadlocks if that happens
 * while it loads other modules. No dependency of the package does so.
 */
function preferEsModule(required: string, specifier: string): string {
  const [, name, subpath] = /^((?:@[^/]+\/)?[^/]+)(.*)/.exec(specifier) ?? [];
  const directory = `${CLONE_LIBRARIES}${name}/`;
  if (!import.meta.url.endsWith(".ts") || !required.startsWith(directory)) {
    return required;
  }
  const { exports } = JSON.parse(readFileSync(new URL("package.json", directory), "utf8"));
  const target = (exports?.[`.${subpath}`] ?? exports)?.import;
  const path: unknown = target?.default ?? target;
  const url = typeof path === "string" ? new URL(path, directory).href : required;
  return isEsModule(url) ? url : required;
}

function isEsModule(url: string): boolean {
  let manifest = new URL("package.json", url);
  while (!existsSync(manifest)) {
    manifest = new URL("../package.json", manifest);
  }
  return (
    url.endsWith(".mjs") || (!url.endsWith(".cjs") && JSON.parse(readFileSync(manifest, "utf8")).type === "module")
  );
}

function reexport(id: string): string {
  const loaded = module.createRequire(import.meta.url)(id);
  const names = Object.keys(loaded)
    .filter((name) => name !== "default")
    .map((name) => JSON.stringify(name));
  return [
    'import { createRequire } from "node:module";',
    `const loaded = createRequire(${JSON.stringify(import.meta.url)})(${JSON.stringify(id)});`,
    "export default loaded;",
    ...names.map((name, i) => `const value${i} = loaded[${name}]; export { value${i} as ${name} };`),
  ].join("\n");
}
