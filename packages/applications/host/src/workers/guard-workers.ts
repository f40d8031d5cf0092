// Starts an application's workers with a guard, which refuses their real stores and guards their own workers in turn. The guard is the
// text of the functions in PARTS, since a worker on Deno may have no permission to read a file.
import { fileURLToPath } from "node:url";
import type { WorkerOptions } from "node:worker_threads";
import { loadOnDeno, readFileSource, type WorkerModule } from "./load-on-deno.ts";
import { refuseStores, type StoreRules } from "./refuse-stores.ts";

/** Undefined if the calling code is the tool's, whose workers get no guard. */
type FindRules = () => StoreRules | undefined;
type Start = (construct: (...values: unknown[]) => object, values: readonly unknown[], rules: StoreRules) => object;

interface Parts {
  readonly guardStarts: typeof guardStarts;
  readonly loadOnDeno: typeof loadOnDeno;
  readonly readFileSource: typeof readFileSource;
  readonly refuseStores: typeof refuseStores;
}

const PARTS: Parts = { guardStarts, loadOnDeno, readFileSource, refuseStores };

/** Call it once per thread, and before other code replaces the classes: the guard must also precede what that code preloads. */
export function guardWorkers(findRules: FindRules): void {
  guardStarts(PARTS, findRules, fileURLToPath(new URL("./preload-guard.cjs", import.meta.url)));
}

/** Also runs in the worker as text, so it can use nothing else of this module. */
// biome-ignore lint/complexity/noExcessiveLinesPerFunction: its helpers must be part of its text
function guardStarts(parts: Parts, findRules: FindRules, preloadPath: string): void {
  const threads = process.getBuiltinModule("node:worker_threads");
  const isDeno = "deno" in process.versions;
  const moduleOf = (source: string): string => `data:text/javascript,${encodeURIComponent(source)}`;
  /** An expression that installs the guard, and whose value is the parts. */
  const guardOf = (rules: StoreRules): string => {
    const texts = Object.entries(parts).map(([name, part]) => `${name}: ${part}`);
    const install =
      "(parts, rules, path) => (parts.refuseStores(rules), parts.guardStarts(parts, () => rules, path), parts)";
    const values = `{ ${texts} }, ${JSON.stringify(rules)}, ${JSON.stringify(preloadPath)}`;
    // The declarations of an eval worker are global, so they would hide these from the guard's later calls.
    const globals = "{ Error, JSON, Map, Math, Object, Proxy, Reflect, String, URL, process }";
    // tsx wraps functions in calls of __name, also those that the script sends to its worker as text.
    const name = "globalThis.__name ??= (named) => named";
    return `((__name, ${globals}) => (${install})(${values}))(${name}, globalThis)`;
  };
  /** The specifier is a literal, so that a worker without permissions may import it. */
  const wrapperOf = (own: WorkerModule, rules: StoreRules): string => {
    const urls = [moduleOf('globalThis[Symbol.for("kvorum.workerLoaded")]();'), own.url];
    const both = moduleOf(urls.map((url) => `import ${JSON.stringify(url)};`).join(""));
    const module = JSON.stringify({ ...own, fileSource: parts.readFileSource(own.url) });
    return moduleOf(`await ${guardOf(rules)}.loadOnDeno(${module}, () => import(${JSON.stringify(both)}));`);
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
    if (Object(options).eval && typeof file === "string") {
      // In one script, the code's declarations would be hoisted above the guard. Deno ignores a "use strict" here, as the semicolon does.
      const settings =
        '{ filename: "[worker eval]", importModuleDynamically: vm.constants.USE_MAIN_CONTEXT_DEFAULT_LOADER }';
      const run = `(vm) => vm.runInThisContext(${JSON.stringify(`;${file}`)}, ${settings})`;
      return construct(`${guardOf(rules)}; (${run})(process.getBuiltinModule("node:vm"));`, options);
    }
    const { isAbsolute } = process.getBuiltinModule("node:path");
    const isPath = typeof file === "string" && (isAbsolute(file) || /^\.\.?[\\/]/.test(file));
    const url = isPath ? process.getBuiltinModule("node:url").pathToFileURL(file) : Object(file);
    return /^(?:file|data):$/.test(url.protocol)
      ? construct(new URL(wrapperOf({ kind: "node", url: url.href }, rules)), options)
      : construct(file, options);
  };
  const startThreadOnNode: Start = (construct, [file, given], rules) => {
    const options: WorkerOptions = Object(given);
    const execArgv = options.execArgv ?? process.execArgv;
    const start = (flags: readonly string[]): object => {
      try {
        return construct(file, { ...options, execArgv: [`--require=${preloadPath}`, ...flags] });
      } catch (error) {
        if (Object(error).code !== "ERR_WORKER_INVALID_EXEC_ARGV" || options.execArgv) {
          throw error;
        }
        // Flags such as --expose-gc apply to the whole process, and a worker cannot be given them. Only the message names them, and
        // only up to the first one with a separate value.
        const refused = String(Object(error).message)
          .replace(/^.*?: /, "")
          .split(", ");
        const kept = flags.filter((flag, i) => !refused.includes(flag.startsWith("-") ? flag : `${flags[i - 1]}`));
        if (kept.length === flags.length) {
          throw error;
        }
        return start(kept);
      }
    };
    // The worker sees the flags that it would have had, and its child processes inherit those.
    threads.setEnvironmentData("kvorum.guard", `process.execArgv = ${JSON.stringify(execArgv)}; ${guardOf(rules)}`);
    try {
      return start(execArgv);
    } finally {
      threads.setEnvironmentData("kvorum.guard", undefined);
    }
  };

  const replace = (holder: object, start: Start): void => {
    const construct = (Native: new () => object, values: unknown[], subclass: () => void): object => {
      const rules = findRules();
      const real = (...given: unknown[]): object => Reflect.construct(Native, given, subclass);
      return rules === undefined ? real(...values) : start(real, values, rules);
    };
    const value = new Proxy(Reflect.get(holder, "Worker"), { construct });
    Object.defineProperty(holder, "Worker", { value, writable: true, configurable: true });
  };
  replace(threads, isDeno ? startThreadOnDeno : startThreadOnNode);
  if (isDeno) {
    replace(globalThis, startWebWorker);
  } else {
    process.getBuiltinModule("node:module").syncBuiltinESMExports();
  }
}
