// One region's copy of a script's application. It starts inside the run, before the load.
import { formatDuration, KvorumError } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { HANDLE_ROUTER, type Route } from "@kvorum/hook/host";
import { realTime } from "@kvorum/runtime";
import { LinkedAbortController } from "../linked-abort-controller.ts";
import type { BroadcastChannels } from "./broadcast-channels.ts";
import type { Copy } from "./context.ts";
import { capturePlace } from "./describe-exception.ts";
import { COPY_IDLE_MS, COPY_START_MS_MAX, COPY_START_REAL_MS_MIN } from "./limits.ts";
import { loadFailure } from "./load-failure.ts";
import { addCompilerFor, importCopy } from "./modules.ts";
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

export class ApplicationCopy implements Copy {
  readonly region: string;
  query = "";
  isStarting = true;
  /** What the script's `application` resolved to. */
  exports: unknown;
  handler: Copy["handler"];
  readonly #parts: CopyParts;
  readonly #task: Task;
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

  released(what: string): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    if (this.isStarting) {
      this.#wasActive = true;
      this.#endless.push(resolve);
      this.#lastEndless = `${what} at ${capturePlace()() ?? "an unknown line"}`;
    }
    return promise;
  }

  /** Returns early if the run is stopped. @throws KvorumError invalid_config — the modules throw, or do not finish loading */
  async start(load: () => Promise<unknown>): Promise<void> {
    const { clock, task } = this.#parts;
    const started = new LinkedAbortController(task.ended);
    const loading = this.#import(load).catch(async (thrown: unknown) => {
      const compiler = addCompilerFor(thrown);
      clock.suspendDuring?.(compiler);
      return (await compiler) ? await this.#import(load) : Promise.reject(thrown);
    });
    try {
      this.exports = this.#withFetch(await Promise.race([loading, this.#watchStart(started.signal)]));
    } catch (thrown) {
      throw loadFailure(`the application did not start in ${this.region}`, thrown);
    } finally {
      this.isStarting = false;
      started.abort();
      started.unlink();
    }
  }

  /** A main module rarely exports its handler. */
  #withFetch(exports: unknown): unknown {
    const { handler } = this;
    const own = Object(exports);
    if (handler === undefined || "fetch" in own || ![null, Object.prototype].includes(Object.getPrototypeOf(own))) {
      return exports;
    }
    const fetch = async (request: Request): Promise<Response> => {
      const { promise: completed, resolve } = Promise.withResolvers<void>();
      try {
        return await handler(request, { remoteAddr: { transport: "tcp", hostname: "127.0.0.1", port: 0 }, completed });
      } finally {
        resolve();
      }
    };
    return Object.create(own, { fetch: { value: fetch } });
  }

  async #import(load: () => Promise<unknown>): Promise<unknown> {
    const { host, route } = this.#parts;
    await host.waits?.resume();
    return await importCopy((query) => {
      this.query = query;
      const own = { ...route, listenerReleased: () => this.released("listenQueue") };
      return HANDLE_ROUTER.run(own, () => host.run(this.#task, load, this));
    });
  }

  /** The exports of a module are available only once its top has run, and a main module may end with `await server.finished`. */
  async #watchStart(started: AbortSignal): Promise<void> {
    const { clock, host } = this.#parts;
    const [deadlineMs, realDeadlineMs] = [clock.nowMs() + COPY_START_MS_MAX, realTime.nowMs() + COPY_START_REAL_MS_MIN];
    while (clock.nowMs() < deadlineMs || realTime.nowMs() < realDeadlineMs) {
      this.#wasActive = false;
      await clock.sleepUntil(clock.nowMs() + COPY_IDLE_MS, started);
      await host.waits?.resume(this.#task);
      if (started.aborted) {
        return;
      }
      if (!this.#wasActive && this.#callsInFlight === 0) {
        this.#endless.pop()?.();
      }
    }
    const after = this.#lastEndless === undefined ? "" : `, after ${this.#lastEndless}`;
    throw new KvorumError(
      "invalid_config",
      `a top-level await had not ended within ${formatDuration(COPY_START_MS_MAX)}${after}; start that module without awaiting it, and return one with functions: application: () => { import("./main.ts"); return import("./db.ts"); }`,
    );
  }
}
