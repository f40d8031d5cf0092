// advance() moves a test's clock by exactly its argument and returns, whatever fetches are in flight.
import { expect, test } from "vitest";
import { RUNTIMES } from "./project.ts";
import { runTest } from "./run-test.ts";

const SLEEPING_MOCK = `const unmocked = fetch;
globalThis.fetch = async (to) => {
  if (to.includes("127.0.0.1")) return unmocked(to);
  await new Promise((resolve) => setTimeout(resolve, 10_000));
  return new Response("late");
};`;
const WITH_MOCK = `${SLEEPING_MOCK} const url = "https://api.invalid";`;

/** Each defines a `url` that answers after 10 s of the cluster's time. */
const SLOW_ANSWERS = {
  "a mock that sleeps": WITH_MOCK,
  "a mock of a relative URL": `${SLEEPING_MOCK} const url = "/rates";`,
  "a mock that was installed before the import": 'const url = "https://api.invalid";',
  "a server that sleeps": 'const url = await serve(() => sleep(10_000).then(() => "late"));',
  "a server that calls a mock": `${SLEEPING_MOCK} const url = await serve(() => text("https://api.invalid"));`,
  "a mock whose call times out": `const url = "https://api.invalid", kv = cluster.client("local", { timeoutMs: 10_000 });
    cluster.pause("local");
    globalThis.fetch = () => kv.get(["a"]).catch(() => new Response("late"));`,
  "a server whose call times out": `const kv = cluster.client("local", { timeoutMs: 10_000 });
    cluster.pause("local");
    const url = await serve(() => kv.get(["a"]).catch(() => "late"));`,
};

test.for(RUNTIMES.flatMap((runtime) => Object.entries(SLOW_ANSWERS).map((it) => [runtime, ...it] as const)))(
  "%s: advance() ends on time during a fetch from %s",
  async ([runtime, name, setup]) => {
    const program = `${setup}
      routeOpenKv(cluster, { virtualTime: true });
      let state = "pending";
      void text(url).then((answer) => (state = answer));
      const result = [], startMs = cluster.nowMs;
      for (const durationMs of [4_000, 0, 5_000, 3_000]) {
        await cluster.advance(durationMs);
        result.push(cluster.nowMs - startMs + " " + state);
      }`;
    const imports = name.endsWith("before the import") ? 'import "./mock.mjs";' : "";
    expect(await runTest(runtime, program, imports, { "mock.mjs": SLEEPING_MOCK })).toEqual({
      result: ["4000 pending", "4000 pending", "9000 pending", "12000 late"],
      warnings: [],
    });
  },
);

test.for([
  ["a mock", WITH_MOCK],
  ["a server", SLOW_ANSWERS["a server that sleeps"]],
])("advance() returns although a fetch from %s is always in flight", async ([, setup]) => {
  const program = `${setup}
    routeOpenKv(cluster, { virtualTime: true });
    const startMs = Date.now(), result = [];
    setInterval(() => text(url).then(() => result.push(Date.now() - startMs)), 6_000);
    await cluster.advance(30_000);
    result.push(Date.now() - startMs)`;
  expect(await runTest("node", program)).toEqual({ result: [16_000, 22_000, 28_000, 30_000], warnings: [] });
});

test("a mock that never answers does not shorten the wait for a real server", async () => {
  const program = `const real = fetch, url = await serve(() => delay(400, "rate")), result = [];
    globalThis.fetch = (to) => (to === url ? real(to) : new Promise(() => {}));
    routeOpenKv(cluster, { virtualTime: true });
    const startMs = Date.now();
    setTimeout(() => fetch("/silent"), 1_000);
    setTimeout(async () => result.push(await text(url), Date.now() - startMs), 2_000);
    await cluster.advance(DAY_MS);
    result.push(Date.now() - startMs)`;
  const { result } = await runTest("node", program, 'import { setTimeout as delay } from "node:timers/promises";');
  expect(result).toEqual(["rate", 2_000, 86_400_000]);
});

test.for(RUNTIMES)("%s: a daily job fetches every day of a month through a wrapper with a timeout", async (runtime) => {
  const program = `const real = fetch, url = await serve(() => "rate");
    globalThis.fetch = (to) => real(to, { signal: AbortSignal.timeout(5_000) });
    routeOpenKv(cluster, { virtualTime: true });
    const result = [];
    Deno.cron("rates", "0 6 * * *", async () => void result.push(await text(url) + new Date().toISOString().slice(10)));
    await cluster.advance(30 * DAY_MS)`;
  expect(await runTest(runtime, program)).toEqual({ result: Array(30).fill("rateT06:00:00.000Z"), warnings: [] });
});

test("a mock's own timeout does not overtake its short work that is not tracked", async () => {
  const program = `const realTimeout = setTimeout, result = [];
    globalThis.fetch = () => new Promise((resolve, reject) => {
      realTimeout(resolve, 1, new Response("rate"));
      setTimeout(reject, 5_000, "timed out");
    });
    routeOpenKv(cluster, { virtualTime: true });
    setInterval(() => text("https://api.invalid").catch(String).then((it) => result.push(it)), DAY_MS);
    await cluster.advance(3.5 * DAY_MS)`;
  expect(await runTest("node", program)).toEqual({ result: ["rate", "rate", "rate"], warnings: [] });
});

test("a mock's own timeout does not overtake such work after the mock has slept", async () => {
  const program = `const realTimeout = setTimeout, result = [];
    globalThis.fetch = async () => {
      if (result.length !== 1) await sleep(100);
      return await new Promise((resolve, reject) => {
        realTimeout(resolve, 1, new Response("rate"));
        setTimeout(reject, 5_000, "timed out");
      });
    };
    routeOpenKv(cluster, { virtualTime: true });
    setInterval(() => text("https://api.invalid").catch(String).then((it) => result.push(it)), DAY_MS);
    await cluster.advance(3.5 * DAY_MS)`;
  expect(await runTest("node", program)).toEqual({ result: ["rate", "rate", "rate"], warnings: [] });
});

test.for(RUNTIMES)("%s: a mock's endless stream arrives as its timers produce it", async (runtime) => {
  const program = `globalThis.fetch = async () =>
      new Response(new ReadableStream({ start: (it) => void setInterval(() => it.enqueue(new Uint8Array(1)), 1_000) }));
    routeOpenKv(cluster, { virtualTime: true });
    const startMs = Date.now(), result = [];
    void fetch("https://api.invalid").then(async ({ body }) => { for await (const _ of body) result.push(Date.now() - startMs); });
    await cluster.advance(3_500)`;
  expect(await runTest(runtime, program)).toEqual({ result: [1_000, 2_000, 3_000], warnings: [] });
});

test("advance() returns with a warning while a loop polls a server", { tags: ["full"] }, async () => {
  const program = `const url = await serve(() => delay(50, "nothing new"));
    routeOpenKv(cluster, { virtualTime: true });
    void (async () => { for (;;) await text(url); })();
    const startMs = Date.now();
    await cluster.advance(60_000);
    await cluster.advance(60_000);
    const result = Date.now() - startMs`;
  const imports =
    "const realTimeout = setTimeout, delay = (ms, value) => new Promise((it) => realTimeout(it, ms, value));";
  expect(await runTest("node", program, imports)).toEqual({
    result: 120_000,
    warnings: ["main.mjs:1 a fetch, since fetches had stopped it for 10s of real time"],
  });
});
