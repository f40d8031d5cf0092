// One region's copy of a script's application. It starts inside the run, before the load.
import { formatDuration, formatList, KvorumError } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { HANDLE_ROUTER, type Route } from "@kvorum/hook/host";
import { realTime } from "@kvorum/runtime";
import { LinkedAbortController } from "../linked-abort-controller.ts";
import { fetchFrom, type Servers } from "./app-fetch.ts";
import type { BroadcastChannels } from "./broadcast-channels.ts";
import type { Copy, MemoryServer } from "./context.ts";
import { serverOf } from "./deno-servers.ts";
import { capturePlace } from "./describe-exception.ts";
import {
  COPY_IDLE_MS,
  COPY_SERVING_IDLE_MS,
  COPY_START_MS_MAX,
  COPY_START_REAL_MS_MIN,
  SERVER_START_MS_MAX,
} from "./limits.ts";
import { loadFailure } from "./load-failure.ts";
import { importCopy, importedFiles } from "./modules.ts";
import type { ScriptHost } from "./script-host.ts";
import type { Task } from "./task.ts";

interface CopyParts {
  readonly region: string;
  readonly clock: ClusterClock;
  readonly host: ScriptHost;
  readonly route: Route;
  readonly channels: BroadcastChannels;
  /** Owns what the modules start, such as timers. */
  readonly task: Task;
}

/** For a server that asks for any free port. */
const EPHEMERAL_PORT_MIN = 49_152;
const NO_SERVER =
  "app.fetch found no server: the application started none, and exports no fetch. Import the module that production starts, such as _fresh/server.js; import.meta.main is false there";

export class ApplicationCopy implements Copy, Servers {
  readonly region: string;
  query = "";
  /** What the script's `application` resolved to, with `fetch`. */
  exports: unknown = this.#withFetch(undefined);
  readonly #parts: CopyParts;
  readonly #task: Task;
  /** By port. */
  readonly #servers = new Map<number, MemoryServer>();
  /** Aborted when a server listens, and then replaced. */
  #listened = new AbortController();
  #defaultExport: MemoryServer | undefined;
  #isStarting = true;
  /** What the start may be waiting for, and would wait for forever. */
  readonly #endless: (() => void)[] = [];
  #lastEndless: string | undefined;
  #callsInFlight = 0;
  #wasActive = false;

  constructor(parts: CopyParts) {
    this.region = parts.region;
    this.#parts = parts;
    const calls: Task["calls"] = {
      started: () => {
        this.#callsInFlight += 1;
      },
      ended: (call) => {
        this.#callsInFlight -= 1;
        parts.task.calls.ended(call);
      },
    };
    this.#task = { ...parts.task, calls, isApplication: true };
  }

  openChannel(name: string): EventTarget {
    return this.#parts.channels.open(name, this.region);
  }

  listen(named: number, server: MemoryServer): { readonly port: number; readonly close: () => void } {
    const port = named || Math.max(EPHEMERAL_PORT_MIN - 1, ...this.#servers.keys()) + 1;
    this.#servers.set(port, server);
    this.#listened.abort();
    this.#listened = new AbortController();
    return { port, close: () => void (this.#servers.get(port) === server && this.#servers.delete(port)) };
  }

  hasPort(url: URL): boolean {
    return this.#servers.has(portOf(url));
  }

  /** The only server takes any URL. A server may start after its module has ended. */
  async connect(url: URL): Promise<MemoryServer> {
    const { clock, host } = this.#parts;
    if (this.#servers.size === 0 && this.#defaultExport === undefined) {
      const waiting = AbortSignal.any([this.#listened.signal, this.#task.ended]);
      await host.serve(() => clock.sleepUntil(clock.nowMs() + SERVER_START_MS_MAX, waiting));
    }
    const [only = this.#defaultExport, other] = this.#servers.values();
    const server = other === undefined ? only : this.#servers.get(portOf(url));
    if (server === undefined) {
      const ports = formatList([...this.#servers.keys()].map(String));
      const several = `app.fetch found no server on port ${portOf(url)}: the application listens on ${ports}; name one in the URL`;
      throw new TypeError(other === undefined ? NO_SERVER : several);
    }
    return server;
  }

  released(what: string): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    if (this.#isStarting) {
      this.#wasActive = true;
      this.#endless.push(resolve);
      this.#lastEndless = `${what} at ${capturePlace()() ?? "an unknown line"}`;
    }
    return promise;
  }

  /** Returns early if the run is stopped. @throws KvorumError invalid_config — the modules throw, or do not finish loading */
  async start(load: () => Promise<unknown>): Promise<void> {
    const { host, route, task } = this.#parts;
    const started = new LinkedAbortController(task.ended);
    try {
      await host.waits?.resume();
      await importCopy(async (query) => {
        this.query = query;
        const own = { ...route, listenerReleased: () => this.released("listenQueue") };
        const loading = HANDLE_ROUTER.run(own, () => host.run(this.#task, async () => await load(), this));
        // A module that awaits its server may still end, or throw, during the load.
        const loaded = loading.then(
          (exports) => this.#takeExports(exports),
          (thrown: unknown) => (this.#isStarting ? Promise.reject(thrown) : task.fail(thrown)),
        );
        await Promise.race([loaded, this.#watchStart(started.signal)]);
      });
    } catch (thrown) {
      const hasStarted = host.stores.mainDatabase !== undefined || importedFiles.asApplication.size > 1;
      throw loadFailure(`the application did not start in ${this.region}`, thrown, hasStarted);
    } finally {
      this.#isStarting = false;
      started.abort();
      started.unlink();
    }
  }

  #takeExports(exports: unknown): void {
    const served = Object(exports).default;
    // That is what `deno serve` runs.
    if (typeof served?.fetch === "function") {
      this.#defaultExport = serverOf((request, info) => served.fetch(request, info), null);
    }
    this.exports = this.#withFetch(exports);
  }

  #withFetch(exports: unknown = {}): unknown {
    const own = Object(exports);
    if (own !== exports || ("fetch" in own && typeof own.fetch !== "function")) {
      return exports;
    }
    const fetch = (...values: Parameters<typeof globalThis.fetch>): unknown => {
      const [input, ...rest] = values;
      if (own.fetch === undefined) {
        return fetchFrom(this, ...values);
      }
      // An exported function of that name is a server's handler only if it is called like one.
      const server = serverOf((request, info) => own.fetch(request, ...(rest.length > 0 ? rest : [info])), null);
      return Object.prototype.toString.call(input) === "[object Request]"
        ? fetchFrom({ connect: async () => server, hasPort: () => false }, input)
        : own.fetch(...values);
    };
    // The methods of a class may use private fields, which a proxy lacks. A proxy cannot replace a frozen property.
    return new Proxy(Object.isFrozen(own) && Object.hasOwn(own, "fetch") ? { ...own } : own, {
      get(_, name) {
        const value = name === "fetch" ? fetch : own[name];
        const isMethod = typeof value === "function" && name !== "constructor" && !Object.hasOwn(own, name);
        return isMethod ? value.bind(own) : value;
      },
      set: (_, name, value) => Reflect.set(own, name, value),
    });
  }

  /**
   * The exports of a module are available only once its top has run, and a main module may end with `await server.finished`.
   * Resolves if the copy serves and stays idle: it then awaits its own server, as with Oak's listen().
   */
  async #watchStart(started: AbortSignal): Promise<void> {
    const { clock, host } = this.#parts;
    const [deadlineMs, realDeadlineMs] = [clock.nowMs() + COPY_START_MS_MAX, realTime.nowMs() + COPY_START_REAL_MS_MIN];
    let servingIdleMs = 0;
    while (clock.nowMs() < deadlineMs || realTime.nowMs() < realDeadlineMs) {
      this.#wasActive = false;
      await clock.sleepUntil(clock.nowMs() + COPY_IDLE_MS, started);
      await host.waits?.resume(this.#task);
      if (!started.aborted && !this.#wasActive && this.#callsInFlight === 0) {
        servingIdleMs += this.#servers.size > 0 && this.#endless.length === 0 ? COPY_IDLE_MS : 0;
        this.#endless.pop()?.();
      }
      if (started.aborted || servingIdleMs >= COPY_SERVING_IDLE_MS) {
        return;
      }
    }
    // Its timers may keep a copy from ever being idle.
    if (this.#servers.size === 0) {
      const after = this.#lastEndless === undefined ? "" : `, after ${this.#lastEndless}`;
      throw new KvorumError(
        "invalid_config",
        `a top-level await had not ended within ${formatDuration(COPY_START_MS_MAX)}${after}, and no server listens; start that work without awaiting it`,
      );
    }
  }
}

function portOf({ port, protocol }: URL): number {
  return Number(port || (protocol === "https:" ? 443 : 80));
}
