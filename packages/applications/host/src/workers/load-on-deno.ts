// Deno preloads nothing into a worker, so a guarded worker starts from a wrapper module. This gives the worker's own module what it would
// have had as the main one: its location, its main flag, and the messages that were posted while it loaded.
//
// The import is dynamic, since Deno fixes the named exports of node:worker_threads when it loads a module that imports them, before any
// module of the same graph has run. test/applications/hosting/worker-stores.test.ts covers these assumptions.

export interface WorkerModule {
  readonly kind: "web" | "node";
  readonly url: string;
}

/**
 * Runs in the worker as text, so it can use nothing else of this module.
 * @param load imports a module that first calls the global function `kvorum.workerLoaded`, and then runs the worker's
 */
export async function loadOnDeno({ kind, url }: WorkerModule, load: () => Promise<unknown>): Promise<void> {
  const scope = Object(globalThis);
  const modules = process.getBuiltinModule("node:module");
  const { fetch, setTimeout } = globalThis;

  const holdMessages = (): void => {
    const held: MessageEvent[] = [];
    const hold = (event: MessageEvent): void => {
      event.stopImmediatePropagation();
      held.push(event);
    };
    const release = (): void => {
      scope.removeEventListener("message", hold);
      for (const { data, ports } of held.splice(0)) {
        scope.dispatchEvent(new MessageEvent("message", { data, ports: [...ports] }));
      }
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
      Reflect.apply(real, self, [request, parent, isMain || request === path]);
    Reflect.set(modules, "_load", new Proxy(Reflect.get(modules, "_load"), { apply }));
  };
  const restoreImportMetaMain = async (): Promise<void> => {
    // The import reports a module that cannot be read.
    const response = /^(?:file|data|blob):/.test(url) ? await fetch(url).catch(() => undefined) : undefined;
    const source = (await response?.text()) ?? "";
    if (!source.includes("import.meta.main")) {
      return;
    }
    const suffix = /\.[cm]?([jt]sx?)$/.exec(new URL(url).pathname)?.[1] ?? "js";
    const typeOfFile = `text/${{ js: "javascript", ts: "typescript" }[suffix] ?? suffix}`;
    const type = url.startsWith("file:") ? typeOfFile : response?.headers.get("content-type");
    // The replacement has the same length, so that columns stay right.
    const rewritten = `data:${type},${encodeURIComponent(source.replaceAll("import.meta.main", "true".padEnd(16)))}`;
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
