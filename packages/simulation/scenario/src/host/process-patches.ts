// A copy of an application expects a process of its own. These patches keep it from taking the ports, signals and exit code of kvorum's.
import { Server } from "node:net";
import process from "node:process";
import { interceptCalls, replaceProperties } from "@kvorum/hook/host";
import { type Copy, outsideScript, scriptContext } from "./context.ts";
import { capturePlace } from "./describe-exception.ts";
import { MemoryConnection, MemoryListener } from "./memory-listener.ts";

const DENO_PORT_DEFAULT = 8000;

const inScript = interceptCalls(() => scriptContext.getStore());
const inCopy = interceptCalls(() => scriptContext.getStore()?.copy);
const inStartingCopy = interceptCalls(() => scriptContext.getStore()?.copy?.isStarting || undefined);

export function patchProcess(): void {
  const deno: object | undefined = "deno" in process.versions ? Reflect.get(globalThis, "Deno") : undefined;
  patchServers(deno);
  for (const target of [process, deno]) {
    inCopy(target, "exit", (_, { values: [code = 0] }) => {
      throw new Error(`the application exited with code ${code}`);
    });
  }
  // A shutdown handler would close the store, or exit, while the run handles Ctrl-C.
  inStartingCopy(deno, "addSignalListener", () => {});
  for (const name of ["on", "addListener", "prependListener"]) {
    inStartingCopy(process, name, (_, { values: [event], real }) =>
      String(event).startsWith("SIG") ? process : real(),
    );
  }
  // The ids of virtual timers are negative.
  for (const name of ["refTimer", "unrefTimer"]) {
    inScript(deno, name, (_, { values: [timer], real }) => (Number(timer) < 0 ? undefined : real()));
  }
  const Channel = new Proxy(BroadcastChannel, {
    construct: (Native, values, subclass) =>
      scriptContext.getStore()?.copy?.openChannel(String(values[0])) ?? Reflect.construct(Native, values, subclass),
  });
  replaceProperties(globalThis, { BroadcastChannel: Channel });
}

/** A server that the script itself starts, such as a mock, is real. It runs on real time, since virtual time waits for its responses. */
function patchServers(deno: object | undefined): void {
  const replace = (
    target: object | undefined,
    name: string,
    idle: (copy: Copy, self: unknown, values: readonly unknown[]) => unknown,
  ): void =>
    inScript(target, name, ({ copy, task, environment }, { self, values, real }) => {
      if (copy !== undefined && task.isApplication) {
        return idle(copy, self, values);
      }
      // A library such as supertest starts one for each request, and continues in its events.
      if (task.discard !== undefined) {
        environment.waits?.noteUntracked("a server on a real port");
      }
      return outsideScript(real);
    });
  replace(deno, "serve", (copy, _, [options, second]) => {
    copy.handler = [options, second, Object(options).handler].find((given) => typeof given === "function");
    const server = { ...idleListener(options), finished: copy.released("Deno.serve"), shutdown: async () => {} };
    Object(options).onListen?.(server.addr);
    return server;
  });
  for (const name of ["listen", "listenTls"]) {
    replace(deno, name, (copy, _, [options]) => {
      const place = capturePlace()() ?? "an unknown line";
      const listener = new MemoryListener(
        new TypeError(
          `app.fetch found no handler: ${place} uses Deno.${name} without Deno.serveHttp, or awaits its loop at the top of a module; export the handler and call it`,
        ),
      );
      copy.handler ??= (request) => listener.fetch(request);
      const released = copy.released(`Deno.${name}`);
      return {
        ...idleListener(options),
        accept: () => listener.accept(),
        [Symbol.asyncIterator]: () => listener.iterator(released),
      };
    });
  }
  inScript(deno, "serveHttp", (_, { values: [socket], real }) =>
    socket instanceof MemoryConnection ? socket : real(),
  );
  replace(Server.prototype, "listen", (_, self, values) => {
    const server = self as Server;
    server.address = () => ({
      address: "127.0.0.1",
      family: "IPv4",
      port: Number(Object(values[0]).port ?? values[0]) || 0,
    });
    const callback = values.at(-1);
    if (typeof callback === "function") {
      server.once("listening", () => callback.call(server));
    }
    process.nextTick(() => server.emit("listening"));
    return server;
  });
}

function idleListener(options: unknown): { readonly addr: object } {
  const { hostname = "0.0.0.0", port = DENO_PORT_DEFAULT } = Object(options);
  const methods = ["ref", "unref", "close", Symbol.dispose, Symbol.asyncDispose].map((name) => [name, () => {}]);
  return { addr: { transport: "tcp", hostname, port }, ...Object.fromEntries(methods) };
}
