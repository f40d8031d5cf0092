// Connects an application's workers, Deno's web workers and those of node:worker_threads, to their watches.
import type { EventEmitter } from "node:events";
import { basename } from "node:path";
import process from "node:process";
import type { WorkerOptions } from "node:worker_threads";
import type { RealWorkTracker } from "../real-work-tracker.ts";
import { interceptCalls, replaceProperties } from "../replace-properties.ts";
import { PROBE_KEY, probeSource } from "./probe.ts";
import { type FutileWaits, type WatchedWorker, WorkerWatch } from "./worker-watch.ts";

type Construct = (values: readonly unknown[]) => object;

interface StartedWorker {
  readonly worker: object;
  readonly ping?: WatchedWorker["ping"];
}

/** Node delivers the messages of a port through this method. */
const NODE_DISPATCH = Symbol.for("nodejs.internal.kHybridDispatch");
const NODE_EVENTS = new Map<unknown, "message" | "exit" | "other">([
  ["message", "message"],
  ["messageerror", "message"],
  ["exit", "exit"],
  ["error", "other"],
  ["online", "other"],
]);
/** "use strict" after only white space, comments and other directives. */
const STRICT_PROLOGUE =
  /^(?:\s|\/\/.*[\r\n]|\/\*(?:[^*]|\*(?!\/))*\*\/|(?:"[^"\n]*"|'[^'\n]*')(?:\s*;)?)*?(["'])use strict\1/;
const IS_DENO = "deno" in process.versions;

/** By worker, and by each port whose other end a worker has. They outlive a test, as a module's pool does. */
const watches = new WeakMap<object, WorkerWatch>();
const otherEnds = new WeakMap<object, object>();

/** @param ended restores the classes */
export function interceptWorkers(find: () => RealWorkTracker | undefined, ended: AbortSignal): void {
  const threads = process.getBuiltinModule?.("node:worker_threads");
  if (threads === undefined) {
    return;
  }
  const intercept = interceptCalls(find, ended);
  const futileWaitsByModule = new Map<string, FutileWaits>();
  const interceptClass = (holder: object, start: typeof startNodeWorker): void =>
    replaceConstructor(holder, "Worker", ended, (construct, values) => {
      const tracker = find();
      if (tracker === undefined) {
        return construct(values);
      }
      // Not outside the application, since the worker's events get the async context of its construction.
      const { worker, ping } = start(construct, values);
      const module = String(values[0]).replace(/^blob:.*/, "blob:");
      const futileWaits = futileWaitsByModule.getOrInsertComputed(module, () => new Set());
      const isFile = !Object(values[1]).eval && !/^(?:data|blob):/.test(module);
      const name = isFile ? `a worker (${basename(module).split("?")[0]})` : "a worker";
      const watch = watchWorker(worker, { name, futileWaits, ping });
      watchPorts(watch, Object(values[1]).transferList);
      watch.onStart(tracker);
      return worker;
    });

  const WebWorker = IS_DENO ? Reflect.get(globalThis, "Worker") : undefined;
  for (const target of [threads.Worker.prototype, WebWorker?.prototype]) {
    intercept(target, "postMessage", (tracker, { self, values: [, transfer], real }) => {
      real();
      const watch = watchOf(Object(self));
      watchPorts(watch, Object(transfer).transfer ?? transfer);
      watch.onPost(tracker);
    });
  }
  intercept(threads.MessagePort.prototype, "postMessage", (tracker, { self, real }) => {
    const result = real();
    watches.get(Object(self))?.onPost(tracker);
    return result;
  });
  intercept(threads.Worker.prototype, "terminate", (tracker, { self, real }) => {
    const result = real();
    watches.get(Object(self))?.onTerminate(tracker);
    return result;
  });
  for (const holder of IS_DENO ? [globalThis] : [globalThis, threads]) {
    replaceConstructor(holder, "MessageChannel", ended, (construct, values) => {
      const channel = Object(construct(values));
      otherEnds.set(channel.port1, channel.port2).set(channel.port2, channel.port1);
      return channel;
    });
  }
  if (!IS_DENO) {
    interceptClass(threads, startNodeWorker);
    return;
  }
  interceptClass(globalThis, startWebWorker);
  // Deno fixes the named exports of node:worker_threads at its first import, so these workers get no probe.
  const starts = process.getBuiltinModule("node:diagnostics_channel").channel("worker_threads");
  const onStart = (message: unknown): void => {
    const tracker = find();
    if (tracker !== undefined) {
      watchOf(Object(message).worker).onStart(tracker);
    }
  };
  starts.subscribe(onStart);
  ended.addEventListener("abort", () => starts.unsubscribe(onStart));
}

function replaceConstructor(
  holder: object,
  name: string,
  ended: AbortSignal,
  replacement: (construct: Construct, values: readonly unknown[]) => object,
): void {
  const Native = Reflect.get(holder, name);
  if (typeof Native === "function") {
    const construct = (_: unknown, values: unknown[], subclass: () => void): object =>
      replacement((given) => Reflect.construct(Native, given, subclass), values);
    replaceProperties(holder, { [name]: new Proxy(Native, { construct }) }, ended);
  }
}

/** The probe is preloaded, so the worker's file remains its main module. */
function startNodeWorker(construct: Construct, values: readonly unknown[]): StartedWorker {
  const { setEnvironmentData } = process.getBuiltinModule("node:worker_threads");
  const [file, options = {}] = values as [unknown, WorkerOptions?];
  const pings = new Int32Array(new SharedArrayBuffer(4));
  const ping = (): number => {
    const number = Atomics.add(pings, 0, 1) + 1;
    Atomics.notify(pings, 0);
    return number;
  };
  const source = probeSource(null);
  const execArgv = [`--import=${moduleOf(source)}`, ...(options.execArgv ?? process.execArgv)];
  setEnvironmentData(PROBE_KEY, pings);
  try {
    const worker =
      options.eval && typeof file === "string"
        ? construct([prependProbe(file, source), options])
        : construct([file, { ...options, execArgv }]);
    return { worker, ping };
  } catch (error) {
    // A worker inherits flags such as --expose-gc, but cannot be given them.
    if (Object(error).code !== "ERR_WORKER_INVALID_EXEC_ARGV") {
      throw error;
    }
    return { worker: construct(values) };
  } finally {
    setEnvironmentData(PROBE_KEY, undefined);
  }
}

/** Node preloads nothing before `eval`. The probe adds no line, and repeats a "use strict" that it displaces from the start. */
function prependProbe(code: string, probe: string): string {
  const hashbang = /^#!.*\r?\n/.exec(code)?.[0] ?? "";
  const body = code.slice(hashbang.length);
  return `${hashbang}${STRICT_PROLOGUE.test(body) ? '"use strict";' : ""}(0, eval)(${JSON.stringify(probe)});${body}`;
}

/** Deno preloads nothing into a worker, so a wrapper module imports the probe and then the worker's module. */
function startWebWorker(construct: Construct, values: readonly unknown[]): StartedWorker {
  const [specifier, options] = values;
  const url = URL.parse(String(specifier));
  if (url === null || Object(options).type !== "module" || !canWrap(url)) {
    return { worker: construct(values) };
  }
  const imports = [moduleOf(probeSource(url.href)), url.href].map((it) => `import ${JSON.stringify(it)};`);
  const worker = Object(construct([moduleOf(imports.join("")), options]));
  const pings = new Int32Array(new SharedArrayBuffer(4));
  const ping = (): number => {
    const number = Atomics.add(pings, 0, 1) + 1;
    Reflect.apply(postToWebWorker, worker, [{ [PROBE_KEY]: { ping: number, pings } }]);
    return number;
  };
  // This gives the probe the counter, which it needs if the first message blocks the worker.
  ping();
  return { worker, ping };
}

/** The original, since a ping is not a message of the application. */
const postToWebWorker = Reflect.get(globalThis, "Worker")?.prototype.postMessage;

/** A wrapped module is not the main one, and a blob's URL may be revoked before the wrapper imports it. */
function canWrap(url: URL): boolean {
  try {
    return url.protocol !== "blob:" && !readSource(url).includes("import.meta.main");
  } catch {
    // Deno reports an unreadable file in its own way.
    return false;
  }
}

/** Empty for a remote module. */
function readSource(url: URL): string {
  if (url.protocol === "file:") {
    return process.getBuiltinModule("node:fs").readFileSync(url, "utf8");
  }
  const [, type = "", data = ""] = /^data:([^,]*),(.*)/.exec(url.href) ?? [];
  return type.endsWith(";base64") ? atob(data) : data;
}

function moduleOf(source: string): string {
  return `data:text/javascript,${encodeURIComponent(source)}`;
}

/** A worker whose construction was not intercepted has no probe. */
function watchOf(worker: object): WorkerWatch {
  return watches.get(worker) ?? watchWorker(worker, { name: "a worker", futileWaits: new Set(), ping: undefined });
}

function watchWorker(worker: object, known: Omit<WatchedWorker, "cpuUsage">): WorkerWatch {
  const watch = new WorkerWatch({ ...known, cpuUsage: Object(worker).cpuUsage?.bind(worker) });
  watches.set(worker, watch);
  const onMessage = (data: unknown, deliver: () => void): void => {
    const pong = Object(data)[PROBE_KEY];
    pong === undefined ? watch.onEvent("message", deliver) : watch.onPong(pong);
  };
  if (!(worker instanceof EventTarget)) {
    divert(worker, "emit", ([type, data], deliver) => {
      const kind = NODE_EVENTS.get(type);
      kind === undefined ? deliver() : kind === "message" ? onMessage(data, deliver) : watch.onEvent(kind, deliver);
    });
    keepListenersUntilExit(worker as EventEmitter, watch);
    return watch;
  }
  divert(worker, "dispatchEvent", ([event], deliver) => {
    if (event instanceof MessageEvent) {
      return onMessage(event.data, deliver);
    }
    // An error ends the worker, and Deno needs to know at once whether a listener has handled it.
    if (Object(event).type === "error") {
      watch.onEnd("deliver");
    }
    deliver();
  });
  divert(worker, "terminate", (_, terminate) => {
    watch.onEnd("discard");
    terminate();
  });
  return watch;
}

/** Node removes the listeners for messages just before it emits "exit", and the others just after. Delayed events still need them. */
function keepListenersUntilExit(worker: EventEmitter, watch: WorkerWatch): void {
  let justRemoved: ReturnType<EventEmitter["rawListeners"]> = [];
  let hasExited = false;
  divert(worker, "removeAllListeners", ([type], remove) => {
    if (hasExited) {
      return watch.onEvent("other", remove);
    }
    if (type === "message") {
      justRemoved = worker.rawListeners(type);
      void Promise.resolve().then(() => justRemoved.splice(0));
    }
    remove();
  });
  divert(worker, "emit", ([type], emit) => {
    hasExited ||= type === "exit";
    for (const listener of type === "exit" ? justRemoved.splice(0) : []) {
      worker.on("message", listener as () => void);
    }
    emit();
  });
}

/** A pool such as Piscina gives each worker one end of a channel, and sends its tasks to the other. */
function watchPorts(watch: WorkerWatch, transferred: unknown): void {
  for (const item of Array.isArray(transferred) ? transferred : []) {
    const port = otherEnds.get(item);
    if (port !== undefined) {
      watches.set(port, watch);
      divert(port, IS_DENO ? "dispatchEvent" : NODE_DISPATCH, ([event, type = Object(event).type], deliver) =>
        type === "message" || type === "close" ? watch.onEvent(type === "close" ? "other" : type, deliver) : deliver(),
      );
    }
  }
}

/** Passes the calls of an object's method to `handle`, which may make them later. A call that is delayed returns true. */
function divert(
  target: object,
  method: string | symbol,
  handle: (values: readonly unknown[], call: () => void) => void,
): void {
  const own = Object.getOwnPropertyDescriptor(target, method)?.value;
  const value = (...values: unknown[]): unknown => {
    let result: unknown = true;
    handle(values, () => {
      result = Reflect.apply(own ?? Object.getPrototypeOf(target)[method], target, values);
    });
    return result;
  };
  Object.defineProperty(target, method, { value, writable: true, configurable: true });
}
