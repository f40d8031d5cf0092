// Deno preloads nothing into a worker, so a guarded worker starts from a wrapper module. This gives the worker's own module what it would
// have had as the main one: its location, its main flag, and the messages that were posted while it loaded.
//
// The import is dynamic, since Deno fixes the named exports of node:worker_threads when it loads a module that imports them, before any
// module of the same graph has run. test/applications/hosting/worker-stores.test.ts covers these assumptions.

export interface WorkerModule {
  readonly kind: "web" | "node";
  readonly url: string;
  readonly fileSource?: string | undefined;
}

/**
 * The text of a file that uses `import.meta`. The parent reads it, since the worker may lack the permission. Workers get this function
 * as text, so it can use nothing else of this module.
 */
export function readFileSource(url: string): string | undefined {
  let source: string | undefined;
  try {
    source = process.getBuiltinModule("node:fs").readFileSync(new URL(url), "utf8");
    if (source.includes("import.meta") && !/\.c[jt]s$/.test(url)) {
      // This runs nothing. It throws unless the file is a plain script, which may be CommonJS and must stay as it is.
      process.getBuiltinModule("node:vm").compileFunction(source.replace(/^#!/, "//"));
    }
    return undefined;
  } catch {
    // Undefined if it is no readable file, which its import reports.
    return source;
  }
}

/**
 * Runs in the worker as text, so it can use nothing else of this module.
 * @param load imports a module that first calls the global function `kvorum.workerLoaded`, and then runs the worker's
 */
export async function loadOnDeno({ kind, url, fileSource }: WorkerModule, load: () => Promise<unknown>): Promise<void> {
  const scope = Object(globalThis);
  const modules = process.getBuiltinModule("node:module");
  const { fetch, setTimeout } = globalThis;
  const { setImmediate } = process.getBuiltinModule("node:timers");

  const holdMessages = (): void => {
    const held: MessageEvent[] = [];
    let released: MessageEvent | undefined;
    const hold = (event: MessageEvent): void => {
      if (event !== released) {
        event.stopImmediatePropagation();
        held.push(event);
      }
    };
    // One per task, so that the microtasks of a handler run before the next message. Later messages queue behind the held ones.
    const release = (): void => {
      const next = held.shift();
      if (next === undefined) {
        scope.removeEventListener("message", hold);
        return;
      }
      setImmediate(release);
      released = new MessageEvent("message", { data: next.data, ports: [...next.ports] });
      scope.dispatchEvent(released);
    };
    scope.addEventListener("message", hold);
    scope[Symbol.for("kvorum.workerLoaded")] = () => setTimeout(release);
  };
  const restoreLocation = (): void => {
    Object.defineProperty(scope, "location", { value: new URL(url), configurable: true });
    const resolve = ([first, ...rest]: unknown[]): unknown[] => [
      typeof first === "string" ? (URL.parse(first, scope.location.href)?.href ?? first) : first,
      ...rest,
    ];
    scope.fetch = new Proxy(fetch, { apply: (real, self, values) => Reflect.apply(real, self, resolve(values)) });
    scope.Request = new Proxy(Request, {
      construct: (Native, values, subclass) => Reflect.construct(Native, resolve(values), subclass),
    });
  };
  const restoreRequireMain = (): void => {
    const path = process.getBuiltinModule("node:url").fileURLToPath(url);
    process.argv[1] = path;
    const apply = (real: () => unknown, self: unknown, [request, parent, isMain]: unknown[]): unknown =>
      Reflect.apply(real, self, request === path ? [request, null, true] : [request, parent, isMain]);
    Reflect.set(modules, "_load", new Proxy(Reflect.get(modules, "_load"), { apply }));
  };
  const restoreImportMetaMain = async (): Promise<void> => {
    // The import reports a module that cannot be read.
    const response = /^(?:data|blob):/.test(url) ? await fetch(url).catch(() => undefined) : undefined;
    const source = fileSource ?? (await response?.text()) ?? "";
    // Any use but the access to another property, such as `const { main } = import.meta`.
    if (!/\bimport\.meta\b(?!\??\.(?!main\b))/.test(source)) {
      return;
    }
    const suffix = /\.[cm]?([jt]sx?)$/.exec(new URL(url).pathname)?.[1] ?? "js";
    const typeOfFile = `text/${{ js: "javascript", ts: "typescript" }[suffix] ?? suffix}`;
    const type = url.startsWith("file:") ? typeOfFile : response?.headers.get("content-type");
    // It adds no line, and leaves the comments before the code, which may be pragmas.
    const flagged = source.replace(
      /^\uFEFF?(?:#!.*\r?\n)?(?:\s|\/\/.*[\r\n]|\/\*[\s\S]*?\*\/)*/,
      "$&import.meta.main = true;",
    );
    const rewritten = `data:${type},${encodeURIComponent(flagged)}`;
    const hook = modules.registerHooks?.({
      load(loaded, context, next) {
        if (loaded !== url) {
          return next(loaded, context);
        }
        // Under a load hook, Deno's require() compiles JSON and addons as JavaScript.
        hook?.deregister();
        // Deno compiles the data URL, and the module keeps its own URL.
        next(rewritten, context);
        return { format: undefined, shortCircuit: true };
      },
    });
  };

  holdMessages();
  if (kind === "web") {
    restoreLocation();
  } else if (url.startsWith("file:")) {
    restoreRequireMain();
  }
  await restoreImportMetaMain();
  await load();
}
