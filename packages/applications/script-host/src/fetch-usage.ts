// Whether a script without `importMetaMain` needs its application's server, or calls a handler that the application exports. That must be
// known before the modules run, so this reads their sources. The patterns are frozen: a script that they misread sets `importMetaMain`.

/** Matches `app.fetch(…)`, `app["fetch"]` and `{ fetch }`, but not the global function, or that of an export, as in `app.default.fetch`. */
const APP_FETCH = /(?<!globalThis|\bapp\.[\w$]+)\.fetch\b|\bfetch["']?\s*[,}\]]/;
const SERVER_START = /(?<![a-z])serve|Serve|\blisten\b/;
const COMMENT = /^\s*\/\*[\s\S]*?\*\/|(?:^|\s)\/\/.*/gm;
/** As in `{ fetch: handle }`, `{ fetch }` and `{ fetch(request) {…} }`. */
const FETCH_PROPERTY = /[{,]\s*(?:["']?fetch["']?\s*[:,}]|(?:async\s+)?fetch\s*\([^()]*\)\s*\{)/;
/** Its arguments are not the function's result, as in `configure({ fetch: mock });`. */
const CALL_STATEMENT = /(?<=[{;]\s*)(?:await\s+)?(?!fetch\b|return\b)[\w$.]+\([^;]*\);/g;
const FETCH_EXPORT =
  /\bexport\s+(?:(?:async\s+)?function\s+fetch\b|(?:const|let|var)\s+fetch\b|(?:const\s*)?\{[^}]*\bfetch\s*[,}])/;
/** A function that returns the module itself ends with its import. tsx appends a call of `then`. */
const RETURNS_MODULE = /\bimport\s*\([^()]*\)(?:\.then\([^()]*\{[^{}]*__esModule[^{}]*\}\))?[\s;,}]*$/;
const RETURNS_LITERAL = /(?:\breturn\s*\(?|=>\s*\()\s*\{/;
/** The last name of a function that returns one export, as in `(await import("./app.ts")).default` or `return app; }`. */
const RETURNED_NAME = /[.>]\s*([\w$]+)[\s,)]*$|(?:\.|\breturn\s+)([\w$]+)[\s,;)]*\}$/;

export function withoutComments(source: string): string {
  return source.replace(COMMENT, "");
}

export function mentionsServer(source: string): boolean {
  return SERVER_START.test(source);
}

export function callsAppFetch(script: string): boolean {
  return APP_FETCH.test(script);
}

/**
 * Whether the script's `application` resolves to an object with a `fetch` of its own. False if the sources do not show it.
 * @param application the source of that function
 * @param module one that it imports
 */
export function providesFetch(
  application: string,
  module: { readonly specifier: string; readonly source: string },
): boolean {
  const [loader = "", code = ""] = [application, module.source].map(withoutComments);
  const returnsModule = RETURNS_MODULE.test(loader) && !RETURNS_LITERAL.test(loader);
  if (!returnsModule && FETCH_PROPERTY.test(loader.replace(CALL_STATEMENT, ""))) {
    return true;
  }
  // An earlier import is there for its effects, such as starting the server.
  if (
    !loader
      .split(/\bimport\s*\(/)
      .at(-1)
      ?.includes(module.specifier)
  ) {
    return false;
  }
  if (returnsModule || /\.\.\.\s*\(?await\s+import\b/.test(loader)) {
    return FETCH_EXPORT.test(code);
  }
  const returned = RETURNED_NAME.exec(loader)?.slice(1).join("");
  const renamed = [...loader.matchAll(/([\w$]+)\s*:\s*([\w$]+)/g)].find(([, , local]) => local === returned)?.[1];
  if (returned === undefined || !hasFetch(renamed ?? returned, code)) {
    return false;
  }
  // A variable that holds the module only shares its name with that handler. A module that needs no block to answer still skips it, as in 0.10.0.
  return (
    !holdsModule(returned, loader) || !mentionsServer(code) || hasFetch("default", code) || FETCH_EXPORT.test(code)
  );
}

/** As in `const app = await import("./app.ts"); return app;`. */
function holdsModule(name: string, loader: string): boolean {
  const statements = findAssigned(name, loader)?.split(/[;\n]/) ?? [];
  // The call that tsx appends to an import has semicolons.
  return statements.some((_, last) => RETURNS_MODULE.test(statements.slice(0, last + 1).join(";")));
}

/** The source that follows the first assignment to `name`. */
function findAssigned(name: string, code: string): string | undefined {
  return code.split(new RegExp(`\\b${name}\\s*(?::[^=]+)?=\\s*`))[1];
}

/** An application of Hono shows its `fetch` where the module serves it. One of Express has none, and so needs its server. */
function hasFetch(name: string, code: string): boolean {
  const afterDefault = code.split(/\bexport\s+default\s+/)[1] ?? "";
  const local = name === "default" ? /^[\w$]+/.exec(afterDefault)?.[0] : name;
  const literal = local === undefined ? afterDefault : findAssigned(local, code);
  return (
    (local !== undefined && code.includes(`${local}.fetch`)) ||
    (literal?.startsWith("{") === true && FETCH_PROPERTY.test(literal))
  );
}
