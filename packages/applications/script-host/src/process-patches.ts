// A script and the copies of its application expect a process of their own. These patches keep them from taking the ports, signals,
// arguments, uncaught exceptions and exit code of kvorum's.
import { Server } from "node:net";
import process from "node:process";
import { isDeepStrictEqual } from "node:util";
import { interceptCalls, isVirtualTimer, replaceProperties } from "@kvorum/host";
import { type Copy, outsideScript, scriptContext } from "./context.ts";
import { NO_WEBSOCKETS } from "./copy-servers.ts";
import { listenInMemory, MemoryConnection, refuseUpgrade, serveInMemory } from "./deno-servers.ts";
import { capturePlace } from "./describe-exception.ts";
import { startInMemory } from "./node-servers.ts";

/** A handler of these would hide an exception from the report. */
const CRASH_EVENT = /^(?:uncaughtException|unhandledRejection)$/;
/** A copy's handler of these would close the store, or set the exit code, while kvorum shuts down. */
const SHUTDOWN_EVENT = /^(?:SIG|exit$|beforeExit$|(?:before)?unload$)/;

const inScript = interceptCalls(() => scriptContext.getStore());
const inCopy = interceptCalls(() => scriptContext.getStore()?.copy);

/** @param report takes an uncaught exception or rejection, and returns false if it is not the script's */
export function patchProcess(report: (thrown: unknown) => boolean): void {
  const deno: object | undefined = "deno" in process.versions ? Reflect.get(globalThis, "Deno") : undefined;
  patchServers(deno);
  refuseWebSockets(deno);
  catchUncaught(deno, report);
  hideArguments(process, "argv", 2);
  hideArguments(deno, "args", 0);
  for (const [target, name] of [
    [process, "exit"],
    [process, "reallyExit"],
    [deno, "exit"],
  ] as const) {
    inScript(target, name, ({ task, copy }, { values: [code = 0] }) => {
      const error = new Error(`the ${copy === undefined ? "script" : "application"} exited with code ${code}`);
      // A framework may catch it.
      task.fail(error);
      throw error;
    });
  }
  inCopy(deno, "addSignalListener", () => {});
  inCopy(globalThis, "addEventListener", (_, { values: [event], real }) =>
    SHUTDOWN_EVENT.test(String(event)) ? undefined : real(),
  );
  inScript(process, "setUncaughtExceptionCaptureCallback", () => {});
  for (const name of ["on", "addListener", "prependListener", "removeAllListeners"]) {
    inScript(process, name, ({ copy }, { values: [event = "uncaughtException"], real }) =>
      CRASH_EVENT.test(String(event)) || (copy !== undefined && SHUTDOWN_EVENT.test(String(event))) ? process : real(),
    );
  }
  // The ids of virtual timers are negative.
  for (const name of ["refTimer", "unrefTimer"]) {
    inScript(deno, name, (_, { values: [timer], real }) => (isVirtualTimer(timer) ? undefined : real()));
  }
  const Channel = new Proxy(BroadcastChannel, {
    construct: (Native, values, subclass) =>
      scriptContext.getStore()?.copy?.openChannel(String(values[0])) ?? Reflect.construct(Native, values, subclass),
  });
  replaceProperties(globalThis, { BroadcastChannel: Channel });
}

/**
 * An application would parse kvorum's command line as its own. The script's functions run with a copy too, and keep it.
 * Arguments that the script has set or changed are meant for the application.
 * On Deno, `parseArgs` of node:util still sees kvorum's, unless it gets `args: Deno.args`.
 * @param keptCount the leading entries that are no arguments
 */
function hideArguments(target: object | undefined, name: string, keptCount: number): void {
  if (target === undefined) {
    return;
  }
  let values: readonly string[] = Reflect.get(target, name);
  const [original, hidden] = [[...values], values.slice(0, keptCount)];
  const get = (): readonly string[] => {
    const { copy, environment } = scriptContext.getStore() ?? {};
    const isApplication = copy !== undefined && !environment?.modules.isScriptLine(capturePlace()());
    return isApplication && isDeepStrictEqual(values, original) ? hidden : values;
  };
  const set = (changed: readonly string[]): void => {
    values = changed;
  };
  Object.defineProperty(target, name, { get, set, enumerable: true, configurable: true });
}

function catchUncaught(deno: object | undefined, report: (thrown: unknown) => boolean): void {
  // These listeners precede the application's.
  for (const type of deno === undefined ? [] : ["error", "unhandledrejection"]) {
    (globalThis as unknown as EventTarget).addEventListener(type, (event) => {
      if (report(Reflect.get(event, type === "error" ? "error" : "reason"))) {
        event.preventDefault();
        event.stopImmediatePropagation();
      }
    });
  }
  // Node also calls it for a rejection without a handler.
  const onUncaught = (thrown: unknown): void => {
    if (!report(thrown) && process.listenerCount("uncaughtException") === 1) {
      process.off("uncaughtException", onUncaught);
      process.nextTick(() => {
        throw thrown;
      });
    }
  };
  if (deno === undefined) {
    process.on("uncaughtException", onUncaught);
  }
}

/** A server that the script itself starts, such as a mock, is real. It runs on real time, since virtual time waits for its responses. */
function patchServers(deno: object | undefined): void {
  const replace = (
    target: object | undefined,
    name: string,
    inMemory: (copy: Copy, values: readonly unknown[], self: unknown) => unknown,
  ): void =>
    inScript(target, name, ({ copy, task, environment }, { self, values, real }) => {
      if (copy !== undefined && task.isApplication) {
        return inMemory(copy, values, self);
      }
      // A library such as supertest starts one for each request, and continues in its events.
      if (task.discard !== undefined) {
        environment.waits?.noteUntracked?.("a server on a real port");
      }
      return outsideScript(real);
    });
  // A page may fetch its data from its own API.
  inCopy(globalThis, "fetch", (copy, { values, real }) => {
    const url = URL.parse(String(Object(values[0]).url ?? values[0]));
    const isOwn = url?.protocol.startsWith("http") && copy.servers.isOwn(url);
    return isOwn ? copy.fetchOwn(...(values as Parameters<typeof fetch>)) : real();
  });
  replace(deno, "serve", serveInMemory);
  replace(deno, "listen", listenInMemory);
  replace(deno, "listenTls", listenInMemory);
  inScript(deno, "serveHttp", (_, { values: [socket], real }) =>
    socket instanceof MemoryConnection ? socket : real(),
  );
  replace(Server.prototype, "listen", (copy, values, self) => startInMemory(copy, self as Server, values));
}

/** A copy's server has no port, so a WebSocket to its address would reach nothing, or another program. */
function refuseWebSockets(deno: object | undefined): void {
  inScript(deno, "upgradeWebSocket", (_, { values: [request], real }) => {
    refuseUpgrade(request);
    return real();
  });
  const construct: ProxyHandler<new () => object>["construct"] = (Native, values, subclass) => {
    const { copy, task } = scriptContext.getStore() ?? {};
    const url = URL.parse(String(values[0]).replace(/^ws/, "http"));
    if (url !== null && !task?.isApplication && copy?.servers.isOwn(url)) {
      throw new TypeError(NO_WEBSOCKETS);
    }
    return Reflect.construct(Native, values, subclass);
  };
  // Node loads its HTTP client when this global is first read, which would slow down the start of every script.
  const original = Object.getOwnPropertyDescriptor(globalThis, "WebSocket");
  const set = (value: unknown): void => replaceProperties(globalThis, { WebSocket: value });
  const get = (): unknown => {
    set(new Proxy(original?.value ?? original?.get?.call(globalThis), { construct }));
    return Reflect.get(globalThis, "WebSocket");
  };
  if (original !== undefined) {
    Object.defineProperty(globalThis, "WebSocket", { get, set, configurable: true });
  }
}
