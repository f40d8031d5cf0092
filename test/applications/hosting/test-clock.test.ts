// The clock of kvorum/testing in a user's process, on Node and on Deno: real work, its warnings, and other fake timers.
import { expect, test } from "vitest";
import { RUNTIMES } from "./project.ts";
import { runTest } from "./run-test.ts";

test.for(RUNTIMES)("%s: a job's fetch reaches a server that needs the cluster and a timer", async (runtime) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), result = [];
    const mock = await serve(() => sleep(3_000).then(() => "rate"));
    const own = await serve(async () => (await kv.set(["rate"], await text(mock)), (await kv.get(["rate"])).value));
    Deno.cron("rates", "0 6 * * *", async () => {
      const rate = await text(own, { signal: AbortSignal.timeout(5_000) });
      result.push(rate + new Date().toISOString().slice(7, 19));
    });
    await cluster.advance(3 * DAY_MS)`;
  expect(await runTest(runtime, program)).toEqual({
    result: ["rate-15T06:00:03", "rate-16T06:00:03", "rate-17T06:00:03"],
    warnings: [],
  });
});

test.for(RUNTIMES.flatMap((runtime) => ["before", "after"].map((order) => [runtime, order] as const)))(
  "%s: a mock of fetch that is installed %s the routing sees the cluster's clock, and the fetch that it saved is awaited",
  async ([runtime, order]) => {
    const mock = `globalThis.fetch = async () => {
      const startMs = Date.now();
      await sleep(80);
      return saved(server + "/" + new Date(startMs).toISOString().slice(0, 13) + "+" + (Date.now() - startMs));
    };`;
    const route = "routeOpenKv(cluster, { virtualTime: true });";
    const program = `const saved = fetch, server = await serve((path) => path), result = [];
      ${order === "before" ? mock + route : route + mock}
      Deno.cron("rates", "0 6 * * *", async () => void result.push(await text("https://api.invalid")));
      await cluster.advance(3 * DAY_MS)`;
    expect(await runTest(runtime, program)).toEqual({
      result: ["/2023-11-15T06+80", "/2023-11-16T06+80", "/2023-11-17T06+80"],
      warnings: [],
    });
  },
);

test("a mock of fetch may return an object that is no Response", async () => {
  const program = `globalThis.fetch = async () => ({ text: () => "rate" });
    routeOpenKv(cluster, { virtualTime: true });
    const result = await text("https://api.invalid")`;
  expect(await runTest("node", program)).toEqual({ result: "rate", warnings: [] });
});

test.for(RUNTIMES)("%s: another job's calls do not overtake a fetch", async (runtime) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), mock = await serve(() => "rate"), result = [];
    setTimeout(async () => { for (let i = 0; i < 500; i++) await kv.set([i], i); }, DAY_MS);
    setTimeout(async () => {
      const startMs = Date.now();
      result.push(await text(mock), Date.now() - startMs);
    }, DAY_MS + 5);
    await cluster.advance(2 * DAY_MS)`;
  expect(await runTest(runtime, program)).toEqual({ result: ["rate", 0], warnings: [] });
});

test.for(RUNTIMES)(
  "%s: a fetch without an answer times out with a warning, and later ones are awaited",
  async (runtime) => {
    const program = `const mock = await serve((path) => (path === "/0" ? new Promise(() => {}) : "rate")), result = [];
    routeOpenKv(cluster, { virtualTime: true });
    setInterval(() => fetch(mock + "/" + result.length, { signal: AbortSignal.timeout(5_000) })
      .then((response) => result.push(response.status), (error) => result.push(error.name)), DAY_MS);
    await cluster.advance(3 * DAY_MS)`;
    expect(await runTest(runtime, program)).toEqual({
      result: ["TimeoutError", 200, 200],
      warnings: ["main.mjs:3 a fetch that had not ended after 2s of real time"],
    });
  },
);

test.for(RUNTIMES)("%s: work that a wait may have overtaken gets one warning with its line", async (runtime) => {
  const program = `const mock = await serve(() => new Promise(() => {})), result = null;
    routeOpenKv(cluster, { virtualTime: true });
    setInterval(() => delay(60_000), DAY_MS);
    setInterval(() => promises.scheduler.wait(60_000), DAY_MS);
    setInterval(() => timers.setTimeout(() => {}, 60_000), DAY_MS);
    http.get(mock);
    setInterval(() => spawn("node", ["--version"]), DAY_MS);
    await cluster.advance(2.5 * DAY_MS)`;
  const imports =
    `import promises, { setTimeout as delay } from "node:timers/promises"; import timers from "node:timers";
    import { spawn } from "node:child_process";`.replace("\n", "");
  expect((await runTest(runtime, program, imports)).warnings.toSorted()).toEqual([
    "main.mjs:3 a sleep of node:timers/promises",
    "main.mjs:4 a sleep of node:timers/promises",
    "main.mjs:5 a timer of node:timers",
    "main.mjs:6 an HTTP request",
    "main.mjs:7 a child process",
  ]);
});

test("a worker that sleeps for longer than the clock waits gets a warning", async () => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const code = "const port = require('node:worker_threads').parentPort; port.on('message', () => setTimeout(() => {}, 60_000))";
    const worker = new threads.Worker(code, { eval: true }), result = null;
    setTimeout(() => worker.postMessage(1), DAY_MS);
    await cluster.advance(2 * DAY_MS)`;
  const { warnings } = await runTest("node", program, 'import threads from "node:worker_threads";');
  expect(warnings).toEqual(["main.mjs:4 a worker"]);
});

test.for(RUNTIMES)("%s: work that the test has awaited gets no warning", async (runtime) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), own = await serve(async () => (await kv.set(["a"], 1), "done"));
    const result = await promises.setTimeout(20, "slept");
    timers.clearTimeout(timers.setTimeout(() => {}, 60_000));
    await new Promise((resolve) => http.get(own, (response) => response.resume().on("end", resolve)));
    await text(own);
    await cluster.advance(DAY_MS)`;
  const imports = 'import promises from "node:timers/promises"; import timers from "node:timers";';
  expect(await runTest(runtime, program, imports)).toEqual({ result: "slept", warnings: [] });
});

test.for(RUNTIMES)("%s: Temporal.Now follows the cluster's clock, and is real after the close", async (runtime) => {
  const program = `const { Now } = Temporal, original = Object.getOwnPropertyDescriptors(Now), startMs = Date.now();
    const leap = await createCluster("local", { startDate: "2028-02-28T23:59:00Z" });
    routeOpenKv(leap, { virtualTime: true });
    await leap.advance(Date.parse("2028-02-29T20:00:00Z") - Date.now());
    const zoned = ["zonedDateTimeISO", "plainDateTimeISO", "plainDateISO", "plainTimeISO"].map((name) => Now[name]("Asia/Tokyo"));
    const local = Now.zonedDateTimeISO();
    const result = { during: [Now.instant(), ...zoned, local.toInstant()], hasLocalZone: local.timeZoneId === Now.timeZoneId() };
    await leap.close();
    result.isReal = startMs <= Now.instant().epochMilliseconds && Now.instant().epochMilliseconds <= Date.now() + 1;
    result.changed = Object.keys(original).filter((name) => Now[name] !== original[name].value)`;
  expect((await runTest(runtime, program)).result).toEqual({
    during: [
      "2028-02-29T20:00:00Z",
      "2028-03-01T05:00:00+09:00[Asia/Tokyo]",
      "2028-03-01T05:00:00",
      "2028-03-01",
      "05:00:00",
      "2028-02-29T20:00:00Z",
    ],
    hasLocalZone: true,
    isReal: true,
    changed: [],
  });
});

const MOCKS = {
  "Node's mock timers": ['import { mock } from "node:test";', "mock.timers.enable()", "mock.timers.reset()"],
  "fake-timers": [
    `import fake from ${JSON.stringify(import.meta.resolve("@sinonjs/fake-timers"))}; let clock;`,
    'clock = fake.install({ toNotFake: ["nextTick", "queueMicrotask"] })',
    "clock.uninstall()",
  ],
};

test.for(Object.entries(MOCKS))("a closed cluster leaves no clock behind, in any order with %s", async ([, mock]) => {
  const [imports, enable, reset] = mock;
  const program = `const result = [], startMs = Date.now();
    for (const order of ["mock route close reset", "mock route reset close", "route mock close reset", "route mock reset close"]) {
      const cluster = await createCluster("local");
      const steps = {
        mock: () => ${enable}, reset: () => ${reset}, close: () => cluster.close(),
        route: () => (routeOpenKv(cluster, { virtualTime: true }), cluster.advance(200_000)),
      };
      for (const step of order.split(" ")) await steps[step]();
      const [beforeMs, before] = [Date.now(), performance.now()];
      await Promise.all([sleep(5), delay(5), new Promise((resolve) => AbortSignal.timeout(1).onabort = resolve)]);
      await new Promise((resolve) => setImmediate(resolve));
      result.push(beforeMs >= startMs && Temporal.Now.instant().epochMilliseconds >= beforeMs && Date.now() > beforeMs && performance.now() > before && new Date().constructor === Date);
    }`;
  // A clock that is left behind would make a sleep last forever.
  const deadline =
    'setTimeout(() => process.exit(), 30_000); import { setTimeout as delay } from "node:timers/promises";';
  expect((await runTest("node", program, `${imports}${deadline}`)).result).toEqual([true, true, true, true]);
});

test.for(RUNTIMES)(
  "%s: only a close removes a stub of fetch that was set after the routing, and puts back no removed mock",
  async (runtime) => {
    const program = `const result = [];
    for (const order of ["route stub close", "stub route reset close", "route stub close reset", "stub route reset close", "route stub route close", "stub route stub close", "route stub stub route"]) {
      const cluster = await createCluster("local"), saved = [];
      const steps = {
        route: () => routeOpenKv(cluster, { virtualTime: true }), close: () => cluster.close(),
        stub: () => { const name = "stub " + saved.push(fetch); globalThis.fetch = async () => new Response(name); },
        reset: () => void (globalThis.fetch = saved.pop()),
      };
      for (const step of order.split(" ")) await steps[step]();
      result.push(await text("data:,real"));
    }`;
    expect((await runTest(runtime, program)).result).toEqual([
      "real",
      "real",
      "real",
      "real",
      "real",
      "stub 1",
      "stub 2",
    ]);
  },
);

const THREADS = 'import threads from "node:worker_threads"; import { once } from "node:events";';

test.for([
  ["a sleep", "for (;;);", "await sleep(1_000); await worker.terminate()"],
  ["advance()", "for (;;);", "setTimeout(() => worker.terminate(), 1_000); await cluster.advance(DAY_MS)"],
  [
    "advance(), although the worker reports progress",
    "for (let at = 0; ; ) if (Date.now() > at + 20) require('node:worker_threads').parentPort.postMessage(at = Date.now());",
    "setTimeout(() => worker.terminate(), 1_000); await cluster.advance(DAY_MS)",
  ],
])("a timer ends a runaway worker before the clock gives up on it, during %s", async ([, code, wait]) => {
  // The real timer is due before the limit of 20 s, however slow the machine is.
  const program = `let result = "terminated";
    setTimeout(() => (result = "still waiting"), 19_000);
    routeOpenKv(cluster, { virtualTime: true });
    const worker = new threads.Worker(${JSON.stringify(code)}, { eval: true });
    ${wait}`;
  expect(await runTest("node", program, THREADS)).toEqual({ result: "terminated", warnings: [] });
});

test("a long computation in a worker meets a timeout that it would meet in real time", { tags: ["full"] }, async () => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const code = "for (const end = Date.now() + 4_000; Date.now() < end; ); require('node:worker_threads').parentPort.postMessage('done')";
    const answer = once(new threads.Worker(code, { eval: true }), "message");
    const [result] = await Promise.all([Promise.race([answer, sleep(60_000)]), cluster.advance(DAY_MS)])`;
  expect(await runTest("node", program, THREADS)).toEqual({ result: ["done"], warnings: [] });
});

test("a wait that ends while a worker computes gets a warning", async () => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    let worker;
    setTimeout(() => (worker = new threads.Worker("for (;;);", { eval: true })), 1_000);
    await cluster.advance(2_000);
    const result = await worker.terminate()`;
  const { warnings } = await runTest("node", program, THREADS);
  expect(warnings).toEqual([expect.stringMatching(/^main\.mjs:3 a worker.* still busy after 3s of real time$/)]);
});

test("an eval worker has the mode and the line numbers that it has without kvorum", async () => {
  const prologues = [
    '"use strict";',
    "// a comment\r\n'use strict'\n",
    '/* a\n * comment **/ "use strict";',
    '#!/usr/bin/env node\n// a comment\n"use client"; "use strict";',
    '// "use strict";\n',
    '/* a */ 0; /* b */ "use strict";',
    "",
  ];
  const report = `require("node:worker_threads").parentPort.postMessage(
    [(function () { return this === undefined; })(), /:(\\d+):\\d+/.exec(new Error().stack)[1]])`;
  const program = `const codes = ${JSON.stringify(prologues.map((it) => it + report))};
    const observe = () => Promise.all(codes.map(async (code) => (await once(new threads.Worker(code, { eval: true }), "message"))[0]));
    const result = { expected: await observe() };
    routeOpenKv(cluster, { virtualTime: true });
    result.found = await observe()`;
  const { expected, found } = Object((await runTest("node", program, THREADS)).result);
  expect(expected.map(([isStrict]: boolean[]) => isStrict)).toEqual([true, true, true, true, false, false, false]);
  expect(found).toEqual(expected);
});
