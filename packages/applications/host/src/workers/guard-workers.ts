// Starts an application's workers with a guard, which refuses their real stores and guards their own workers in turn. The guard is the
// text of the functions in PARTS, since no file is readable for every worker and survives every bundler.
import type { WorkerOptions } from "node:worker_threads";
import { loadOnDeno, type WorkerModule } from "./load-on-deno.ts";
import { prependCode } from "./prepend-code.ts";
import { refuseStores, type StoreRules } from "./refuse-stores.ts";

/** Undefined if the calling code is the tool's, whose workers get no guard. */
type FindRules = () => StoreRules | undefined;
type Start = (construct: (...values: unknown[]) => object, values: readonly unknown[], rules: StoreRules) => object;

interface Parts {
  readonly guardStarts: typeof guardStarts;
  readonly loadOnDeno: typeof loadOnDeno;
  readonly prependCode: typeof prependCode;
  readonly refuseStores: typeof refuseStores;
}

const PARTS: Parts = { guardStarts, loadOnDeno, prependCode, refuseStores };

/** Call it once per thread, and before other code replaces the classes: the guard must also precede what that code preloads. */
export function guardWorkers(findRules: FindRules): void {
  guardStarts(PARTS, findRules);
}

/** Also runs in the worker as text, so it can use nothing else of this module. */
function guardStarts(parts: Parts, findRules: FindRules): void {
  const marker = "/*kvorum.guard*/";
  const isDeno = "deno" in process.versions;
  const moduleOf = (source: string): string => `data:text/javascript,${encodeURIComponent(source)}`;
  /** An expression that installs the guard, and whose value is the parts. tsx wraps functions in calls of __name. */
  const guardOf = (rules: StoreRules): string => {
    const texts = Object.entries(parts).map(([name, part]) => `${name}: ${part}`);
    const install = "(parts, rules) => (parts.refuseStores(rules), parts.guardStarts(parts, () => rules), parts)";
    return `${marker}((__name) => (${install})({ ${texts} }, ${JSON.stringify(rules)}))((named) => named)`;
  };
  /** The specifier is a literal, so that a worker without permissions may import it. */
  const wrapperOf = (own: WorkerModule, rules: StoreRules): string => {
    const urls = [moduleOf('globalThis[Symbol.for("kvorum.workerLoaded")]();'), own.url];
    const both = moduleOf(urls.map((url) => `import ${JSON.stringify(url)};`).join(""));
    return moduleOf(
      `await ${guardOf(rules)}.loadOnDeno(${JSON.stringify(own)}, () => import(${JSON.stringify(both)}));`,
    );
  };

  const startWebWorker: Start = (construct, [specifier, options], rules) => {
    const url = URL.parse(String(specifier), Object(globalThis).location?.href);
    const blob = url?.protocol === "blob:" && process.getBuiltinModule("node:buffer").resolveObjectURL(url.href);
    // Deno reports these mistakes itself.
    if (url === null || blob === undefined || Object(options).type !== "module") {
      return construct(specifier, options);
    }
    // The application may revoke its URL before the wrapper imports it.
    return construct(
      wrapperOf({ kind: "web", url: blob ? URL.createObjectURL(Object(blob)) : url.href }, rules),
      options,
    );
  };
  const startThreadOnDeno: Start = (construct, [file, options], rules) => {
    const { isAbsolute } = process.getBuiltinModule("node:path");
    const isPath = typeof file === "string" && (isAbsolute(file) || /^\.\.?[\\/]/.test(file));
    const url = isPath ? process.getBuiltinModule("node:url").pathToFileURL(file) : Object(file);
    return /^(?:file|data):$/.test(url.protocol)
      ? construct(new URL(wrapperOf({ kind: "node", url: url.href }, rules)), options)
      : construct(file, options);
  };
  const startThreadOnNode: Start = (construct, [file, given], rules) => {
    const options: WorkerOptions = Object(given);
    const start = (flags: readonly string[]): object =>
      construct(file, { ...options, execArgv: [`--import=${moduleOf(guardOf(rules))}`, ...flags] });
    try {
      return start(options.execArgv ?? process.execArgv);
    } catch (error) {
      if (Object(error).code !== "ERR_WORKER_INVALID_EXEC_ARGV" || options.execArgv) {
        throw error;
      }
      // Flags such as --expose-gc apply to the whole process, and a worker cannot be given them. Only the message names them.
      const refused = String(Object(error).message).split(/,? /);
      return start(process.execArgv.filter((flag) => !refused.includes(flag)));
    }
  };
  const startThread: Start = (construct, [file, options], rules) =>
    Object(options).eval && typeof file === "string"
      ? construct(parts.prependCode({ code: file, first: guardOf(rules) }), options)
      : (isDeno ? startThreadOnDeno : startThreadOnNode)(construct, [file, options], rules);

  const replace = (holder: object, start: Start): void => {
    const construct = (Native: new () => object, values: unknown[], subclass: () => void): object => {
      const rules = findRules();
      const real = (...given: unknown[]): object => Reflect.construct(Native, given, subclass);
      return rules === undefined ? real(...values) : start(real, values, rules);
    };
    const value = new Proxy(Reflect.get(holder, "Worker"), { construct });
    Object.defineProperty(holder, "Worker", { value, writable: true, configurable: true });
  };
  replace(process.getBuiltinModule("node:worker_threads"), startThread);
  if (isDeno) {
    replace(globalThis, startWebWorker);
  } else {
    // A child process would inherit the flag.
    process.execArgv = process.execArgv.filter((flag) => !flag.includes(encodeURIComponent(marker)));
    process.getBuiltinModule("node:module").syncBuiltinESMExports();
  }
}
