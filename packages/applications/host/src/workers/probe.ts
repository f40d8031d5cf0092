// A probe runs inside a worker, before the worker's own code. It answers a ping once the worker has handled all earlier messages
// and has no computation or file operation in flight. The parent cannot see that from outside: a worker may answer a message
// several times, or never.
import { WORKER_START_MS_MAX } from "../limits.ts";

/** How often a worker that blocks in Atomics.wait() looks for a ping. Each task of such a pool takes this much real time. */
const WORKER_POLL_MS = 5;

/** Marks a ping and a pong among a worker's messages, and names the ping counter in Node's environment data. */
export const PROBE_KEY = "kvorum.probe";

export interface Pong {
  /** The number of the latest ping that it answers. */
  readonly ping: number;
  /** The worker has closed itself, and answers no further ping. */
  readonly hasClosed: boolean;
  /** A timer or a socket may still wake the worker. */
  readonly mayContinue: boolean;
}

interface ProbeSettings {
  readonly key: string;
  /** Of a web worker, whose `location` would otherwise be its wrapper's. Null in Node. */
  readonly webUrl: string | null;
  readonly pollMs: number;
  readonly startMsMax: number;
}

/** A statement that installs the probe. It is text, since no file is readable for every worker and survives every bundler. */
export function probeSource(webUrl: string | null): string {
  const settings: ProbeSettings = { key: PROBE_KEY, webUrl, pollMs: WORKER_POLL_MS, startMsMax: WORKER_START_MS_MAX };
  // tsx wraps functions in calls of __name.
  return `((__name) => (${installProbe})(${JSON.stringify(settings)}))((named) => named);`;
}

/** Runs in the worker, so it can use nothing else of this module. */
// biome-ignore lint/complexity/noExcessiveLinesPerFunction: its helpers must be part of its text
function installProbe({ key, webUrl, pollMs, startMsMax }: ProbeSettings): void {
  type Call = (...values: unknown[]) => unknown;
  const scope = Object(globalThis);
  const { process, setTimeout } = globalThis;
  const threads = webUrl === null ? process.getBuiltinModule("node:worker_threads") : undefined;
  const port = threads?.parentPort ?? scope;
  const post = port.postMessage.bind(port);
  const startedAtMs = performance.now();
  let pings = threads?.getEnvironmentData(key) as Int32Array | undefined;
  let [answered, inFlight, hasWebListener, hasClosed] = [0, 0, false, false];

  const wrap = (target: Record<string, Call>, name: string, around: (real: Call, values: unknown[]) => unknown) => {
    const apply = (real: Call, self: unknown, values: unknown[]) =>
      around((...given) => Reflect.apply(real, self, given), values);
    const original = target[name];
    if (typeof original === "function") {
      Reflect.defineProperty(target, name, { value: new Proxy(original, { apply }), writable: true });
    }
  };
  const count = (real: Call, values: unknown[]): unknown => {
    const callback = values.at(-1);
    const finish = (): number => inFlight--;
    if (typeof callback === "function") {
      const result = real(...values.slice(0, -1), (...results: unknown[]) => [finish(), callback(...results)]);
      inFlight++;
      return result;
    }
    const result = real(...values);
    inFlight += Number(result instanceof Promise);
    return result instanceof Promise ? result.finally(finish) : result;
  };
  const answer = (ping: number): void => {
    if (ping > answered || hasClosed) {
      answered = ping;
      const mayContinue = process.getActiveResourcesInfo().some((kind) => kind !== "MessagePort");
      post({ [key]: { ping, hasClosed, mayContinue } });
    }
  };
  const isBusy = (): boolean => {
    const isListening = hasWebListener || port.onmessage || port.listenerCount?.("message") > 0;
    const isLoading = !isListening && performance.now() - startedAtMs < startMsMax;
    const hasRequest = process.getActiveResourcesInfo().some((kind) => /^(?:FSReq|CloseReq|Immediate)/.test(kind));
    return isLoading || hasRequest || inFlight > 0;
  };
  const answerWhenIdle = async (ping: number): Promise<void> => {
    // Between two timers the event loop polls for messages.
    for (let idleTimers = 0; idleTimers < 2; idleTimers = isBusy() ? 0 : idleTimers + 1) {
      await new Promise((resolve) => setTimeout(resolve, 1).unref?.());
    }
    answer(ping);
  };

  if (webUrl !== null) {
    Object.defineProperty(scope, "location", { value: new URL(webUrl), configurable: true });
    scope.addEventListener("message", (event: MessageEvent) => {
      if (event.data?.[key] !== undefined) {
        event.stopImmediatePropagation();
        pings = event.data[key].pings;
        void answerWhenIdle(event.data[key].ping);
      }
    });
    wrap(scope, "addEventListener", (real, values) => {
      hasWebListener ||= values[0] === "message";
      return real(...values);
    });
    // The parent of a web worker gets no event for these.
    const close = (real: Call, values: unknown[]): unknown => {
      hasClosed = true;
      answer(answered);
      return real(...values);
    };
    wrap(scope, "close", close);
    wrap(scope.Deno, "exit", close);
  } else if (pings !== undefined) {
    // The worker's own workers and child processes would inherit these.
    threads?.setEnvironmentData(key, undefined);
    process.execArgv = process.execArgv.filter((flag) => !flag.includes(key));
    void (async (counter) => {
      for (;;) {
        await scope.Atomics.waitAsync(counter, 0, answered).value;
        await answerWhenIdle(Atomics.load(counter, 0));
      }
    })(pings);
  } else {
    return;
  }

  const modules = threads ? ["node:crypto", "node:zlib"].map((name) => process.getBuiltinModule(name)) : [scope.Deno];
  for (const module of modules) {
    for (const name of Object.keys(module).filter((it) => it.endsWith("Sync"))) {
      wrap(module, name.slice(0, -"Sync".length), count);
    }
  }
  for (const name of Object.keys(Object.getPrototypeOf(crypto.subtle))) {
    wrap(scope.crypto.subtle, name, count);
  }
  wrap(scope.WebAssembly, "compile", count);
  wrap(scope.WebAssembly, "instantiate", count);
  // The idle workers of pools such as Piscina block here, so their event loop cannot answer.
  wrap(scope.Atomics, "wait", (real, [cells, index, value, timeoutMs = Number.POSITIVE_INFINITY]) => {
    if (timeoutMs !== Number.POSITIVE_INFINITY) {
      return real(cells, index, value, timeoutMs);
    }
    for (let hasWaited = false; ; hasWaited = true) {
      const ping = pings === undefined ? 0 : Atomics.load(pings, 0);
      const result = real(cells, index, value, pollMs);
      if (result !== "timed-out") {
        return hasWaited ? "ok" : result;
      }
      answer(ping);
    }
  });
  if (threads) {
    process.getBuiltinModule("node:module").syncBuiltinESMExports();
  }
}
