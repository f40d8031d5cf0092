// An application's timers fire as often and in the same order as under fake timers, and its real work takes no time.
// A mock of `fetch` may sleep or never answer, and the cluster may close at a tick.
// The oracle is @sinonjs/fake-timers with a Map as the store, where real work is a resolved promise.
// The clock waits only 2 s of real time for a fetch, so this file is not among those that get only spare CPU time.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { DenoKv } from "@kvorum/host/open-kv";
import { realTime } from "@kvorum/runtime";
import { seedsOf } from "@kvorum/runtime/testing";
import { createClock } from "@sinonjs/fake-timers";
import type { EmulatedCluster } from "kvorum/testing";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { drawApplication } from "./draw-application.ts";
import { type Platform, runApplication } from "./run-application.ts";

const MINUTE_MS = 60_000;
/** Longer than the clock waits before it skips to a timer. */
const SLOW_RESPONSE_MS = 80;
const WORKER = `const { parentPort } = require("node:worker_threads");
  parentPort.on("message", (text) => parentPort.postMessage(text.toUpperCase()));`;

/** KVORUM_CHECKOUT names another built checkout, such as that of the last release. */
const { KVORUM_CHECKOUT } = process.env;
const { createCluster, routeOpenKv }: typeof import("kvorum/testing") = await import(
  KVORUM_CHECKOUT === undefined
    ? "kvorum/testing"
    : pathToFileURL(join(KVORUM_CHECKOUT, "packages/kvorum/dist/testing.js")).href
);

const server = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? "", "http://server");
  const answer = (): unknown => response.end(searchParams.get("text")?.toUpperCase());
  pathname === "/slow" ? realTime.setTimeout(answer, SLOW_RESPONSE_MS) : answer();
});
await once(server.listen(0, "127.0.0.1"), "listening");
afterAll(() => void server.close());
const SERVER_URL = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
// The first request loads the HTTP client, which on a busy machine takes longer than the clock waits.
await (await fetch(SERVER_URL)).text();

const realFetch = fetch;
const mockedAnswers = new Map<string, () => Promise<string>>();

function installMock(): void {
  globalThis.fetch = async (url) => {
    const answer = mockedAnswers.get(String(url));
    return answer === undefined ? await realFetch(url) : new Response(await answer());
  };
}

async function fetchFromMock(answer: () => Promise<string>): Promise<string> {
  const url = `https://mock.invalid/${mockedAnswers.size}`;
  mockedAnswers.set(url, answer);
  return await (await fetch(url)).text();
}

async function perform(...[effect, input]: Parameters<Platform["perform"]>): Promise<string> {
  if (effect === "fetch" || effect === "slow fetch") {
    return await (await fetch(`${SERVER_URL}/${effect === "fetch" ? "" : "slow"}?text=${input}`)).text();
  }
  if (effect === "worker") {
    const worker = new (process.getBuiltinModule("node:worker_threads").Worker)(WORKER, { eval: true, execArgv: [] });
    worker.postMessage(input);
    const [answer] = await once(worker, "message");
    void worker.terminate();
    return answer;
  }
  for (let i = 0; i < 3; i++) {
    await (effect === "file"
      ? process.getBuiltinModule("node:fs/promises").readFile(import.meta.filename)
      : new Promise((resolve) => setImmediate(resolve)));
  }
  return input.toUpperCase();
}

function onCluster(cluster: EmulatedCluster, region: string, kv: DenoKv): Platform {
  return {
    now: () => Date.now(),
    setTimeout: (callback, delayMs) => setTimeout(callback, delayMs),
    setInterval: (callback, everyMs) => setInterval(callback, everyMs),
    clear: (timer) => clearTimeout(timer as NodeJS.Timeout),
    cron: (name, everyMs, signal, job) => {
      const minutes = everyMs / MINUTE_MS;
      const schedule = minutes < 60 ? `*/${minutes} * * * *` : `0 ${minutes < 1_440 ? `*/${minutes / 60}` : 0} * * *`;
      Reflect.get(globalThis, "Deno").cron(name, schedule, { signal }, job);
    },
    perform,
    fetchFromMock,
    set: (key, value) => kv.set([key], value),
    enqueue: (message, delay) => kv.enqueue(message, { delay }),
    listen: (handler) => void kv.listenQueue(async (message) => void (await handler(String(message)))),
    list: async () => Object.fromEntries(await Array.fromAsync(kv.list({ prefix: [] }), (it) => [it.key[0], it.value])),
    advance: (durationMs) => cluster.advance(durationMs),
    cutOff: () => (cluster.topology.regions.length > 1 ? cluster.partition(region) : cluster.pause(region)),
    close: async (by) => {
      await (by === "close" ? cluster.close() : cluster[Symbol.asyncDispose]());
      // A real timer of 1 ms that a reaction has started would fire before this one.
      await new Promise<void>((resolve) => realTime.setTimeout(resolve, 1));
    },
    // Vitest fails the run if that is reported.
    leaveUnhandled: (error) => {
      throw error;
    },
  };
}

function onFakeTimers(startMs: number): Platform {
  const clock = createClock(startMs, Number.POSITIVE_INFINITY);
  const data = new Map<string, string>();
  let listener: Parameters<Platform["listen"]>[0];
  const rejects = new Set<(error: Error) => void>();
  // A call takes time, so one that begins at the instant of a close is still in flight.
  const call = (apply: () => unknown): Promise<unknown> =>
    new Promise((resolve, reject) => {
      rejects.add(reject);
      clock.setTimeout(() => resolve(apply()), 1);
    });
  return {
    now: () => clock.now,
    setTimeout: (callback, delayMs) => clock.setTimeout(callback, delayMs),
    setInterval: (callback, everyMs) => clock.setInterval(callback, everyMs),
    clear: (timer) => clock.clearTimeout(timer as number),
    cron: (_, everyMs, signal, job) => {
      const schedule = (): void => void clock.setTimeout(run, everyMs - (clock.now % everyMs));
      const run = (): void => void (signal.aborted || job().then(schedule));
      schedule();
    },
    perform: async (_, input) => input.toUpperCase(),
    fetchFromMock: (answer) => answer(),
    set: (key, value) => call(() => data.set(key, value)),
    enqueue: (message, delayMs) => call(() => clock.setTimeout(() => listener(message).catch(() => {}), delayMs)),
    listen: (handler) => {
      listener = handler;
    },
    list: async () => Object.fromEntries(data),
    advance: (durationMs) => clock.tickAsync(durationMs),
    cutOff: () => {},
    close: async () => {
      for (const reject of rejects) {
        reject(Object.assign(new Error(), { name: "BadResource" }));
      }
      await new Promise((resolve) => setImmediate(resolve));
    },
    leaveUnhandled: () => {},
  };
}

test.each(seedsOf("KVORUM_IDLE_SEEDS", "1..12"))(
  "seed %d: an application sees the same as on fake timers",
  async (seed) => {
    using warnings = vi.spyOn(console, "warn");
    const application = drawApplication(seed);
    await using cluster = await createCluster(application.topology, { seed, startDate: application.startDate });
    const expected = await runApplication(application, onFakeTimers(cluster.wallNowMs));
    const { regions, primaryRegion } = cluster.topology;
    const region = application.close?.isCutOff ? (regions.at(-1)?.region ?? "") : primaryRegion;
    onTestFinished(() => void Object.assign(globalThis, { fetch: realFetch }));
    if (application.installsMock === "before the routing") {
      installMock();
    }
    routeOpenKv(cluster, { region, virtualTime: true });
    if (application.installsMock === "after the routing") {
      installMock();
    }
    using kv: DenoKv = await Reflect.get(globalThis, "Deno").openKv();
    const found = await runApplication(application, onCluster(cluster, region, kv));
    expect(found, JSON.stringify(application)).toEqual(expected);
    const hasSilentMock = application.tasks.some(({ effect }) => effect === "silent mock");
    expect(warnings.mock.calls.filter(([it]) => !(hasSilentMock && /a fetch that had not ended/.test(it)))).toEqual([]);
  },
);
