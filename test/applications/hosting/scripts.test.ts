// An application as the workload of a script, on Node and on Deno. Times follow from the round trip of 222 ms between the two regions.
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import type { Report } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { DevSession } from "../../support/dev-session.ts";
import { PROGRAM, Project, RUNTIMES, type Runtime } from "./project.ts";

const [US, ASIA] = ["us-east4", "asia-southeast1"];
const APPLICATION = 'application: () => import("./app.ts"),';

/** `work(name, region)` is a workload that calls that export of the application. */
const script = (settings: string, play = "undefined", top = "") => `${top}
  import { defineScenario } from "kvorum/scenario";
  const [US, ASIA] = ["${US}", "${ASIA}"];
  const work = (name: string, clientRegion = US, run = (_, { app }) => app[name]()) =>
    ({ kind: "function", name, clientRegion, ratePerSecond: 2, arrivals: "fixed", run });
  const topology = { name: "two", primaryRegion: US, regions: [{ region: US, datacenters: ["a"] }, { region: ASIA, datacenters: ["b"] }] };
  export const scenario = defineScenario({ name: "load", topology, ...{ duration: "2s" }, ${settings} }, ${play});`;

const projectOn = (runtime: Runtime, files: Record<string, string>) =>
  new Project({ ...(runtime === "deno" && { "deno.json": "{}" }), ...files }, { hasDeno: runtime === "deno" });

const kvorum = (project: Project, ...words: string[]) => project.run(["node", PROGRAM, ...words]);

/** `logged` has what the script printed after "=", as JSON. */
async function run(project: Project, words = ["--on", "sim"]) {
  const { stdout, stderr, exitCode } = await kvorum(project, "run", "load.ts", "--json", ...words);
  expect(exitCode, stderr).toBeLessThan(2);
  expect(stderr).not.toContain("ran on Node");
  const report: Report = JSON.parse(stdout);
  const failures = (report.checks ?? []).filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
  const logged = [...stderr.matchAll(/^= (.*)/gm)].map(([, json = ""]) => JSON.parse(json));
  return { report, failures, logged, exitCode, warnings: report.warnings?.join("\n") ?? "" };
}

const LOG = 'const log = (value: unknown) => console.error("= " + JSON.stringify(value));';

const AWAITED_WORK = {
  subtle: 'crypto.subtle.digest("SHA-256", bytes)',
  scrypt: 'promisify(scrypt)("secret", "salt", 32, { N: 1024 })',
  keys: 'promisify(generateKeyPair)("ed25519").then(({ publicKey }) => assert(publicKey))',
  gzip: "promisify(gzip)(bytes)",
  corrupt: "assert.rejects(pipeline(Readable.from([bytes]), createGunzip(), buffer))",
  piped:
    "pipeline(Readable.from([bytes]), createGzip(), createGunzip(), buffer).then((it) => assert(it.equals(bytes)))",
  compression: 'new Response(new Blob([bytes]).stream().pipeThrough(new CompressionStream("gzip"))).arrayBuffer()',
  form: '((form) => (form.set("f", new Blob([bytes])), new Response(form).formData()))(new FormData())',
  blob: "new Response(new Blob([bytes])).text()",
  file: 'readFile("app.ts")',
  handle: 'open("app.ts").then(async (file) => [await file.stat(), await file.close()])',
  stream: 'buffer(createReadStream("app.ts"))',
  deno: 'Deno.readDir && Promise.all([Deno.readTextFile("app.ts"), Array.fromAsync(Deno.readDir("."))])',
  copied: 'Deno.open?.("app.ts").then(async ({ readable }) => readable.pipeTo((await Deno.create("copy")).writable))',
  wasm: "WebAssembly.instantiate(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]))",
  later: 'import("./later.ts")',
  fetch: "fetch(process.env.MOCK, { signal: AbortSignal.timeout(5) }).then((it) => it.json())",
};

for (const runtime of RUNTIMES) {
  test(`on ${runtime}: computation, files and fetch take no virtual time`, async () => {
    const names = Object.keys(AWAITED_WORK);
    using project = projectOn(runtime, {
      "later.ts":
        'import "./nested.ts"; await import("./last.ts"); await import("./data.json", { with: { type: "json" } });',
      "data.json": "{}",
      "nested.ts": "export {};",
      "last.ts": 'await crypto.subtle.digest("SHA-256", new Uint8Array(1));',
      "app.ts": `import assert from "node:assert"; import { generateKeyPair, scrypt } from "node:crypto"; import { createReadStream } from "node:fs";
        import { open, readFile } from "node:fs/promises"; import { Readable } from "node:stream"; import { buffer } from "node:stream/consumers";
        import { pipeline } from "node:stream/promises"; import { promisify } from "node:util"; import { createGunzip, createGzip, gzip } from "node:zlib";
        const [kv, bytes] = [await Deno.openKv(), new Uint8Array(200_000).fill(65)];
        const timed = (work) => async () => { const start = performance.now(); await work(); assert.equal(performance.now(), start); await kv.set(["a"], 1); };
        export const all = { ${Object.entries(AWAITED_WORK).map(([name, work]) => `\n${name}: timed(() => ${work})`)} };`,
      "load.ts": script(
        `${APPLICATION} workloads: ${JSON.stringify(names)}.map((name) => work(name, ASIA, (_, { app }) => app.all[name]()))`,
        "undefined",
        `import { createServer } from "node:http";
        const mock = createServer((_, response) => setTimeout(() => response.end("1"), 20));
        await new Promise((resolve) => mock.listen(0, "127.0.0.1", resolve));
        process.env.MOCK = "http://127.0.0.1:" + mock.address().port;`,
      ),
    });
    const { report, failures, warnings } = await run(project);
    expect(failures).toEqual([]);
    expect(report.functions?.map((it) => [it.name, it.failed, it.functionMs.p50])).toEqual(
      names.map((name) => [name, 0, expect.closeTo(222, -1)]),
    );
    expect(warnings).toContain(`during fetch at app.ts:${6 + names.length}`);
    expect(warnings).not.toContain("waited on real time");
  });

  test(`on ${runtime}: any other real wait is named with its line, and is in no latency`, async () => {
    using project = projectOn(runtime, {
      "app.ts": `import { execFile } from "node:child_process";
        const kv = await Deno.openKv();
        let shared; const cell = new Int32Array(new SharedArrayBuffer(4)); setInterval(() => Atomics.notify(cell, 0), 997);
        export async function unknown() {
          await (shared ??= Atomics.waitAsync(cell, 0, 0).value.then(() => (shared = null)));
          await kv.set(["a"], 1);
        }
        export async function fallback() {
          await new Promise((resolve) => { execFile("node", ["-v"], resolve); setTimeout(resolve, 1); });
          await kv.set(["a"], 1);
        }`,
      "load.ts": script(
        `${APPLICATION} workloads: [work("unknown"), work("fallback")]`,
        '(stage) => stage.measure(US, "transaction", stage.app.unknown)',
      ),
    });
    const { report, failures } = await run(project);
    expect(failures.join()).toMatch(/app\.ts:6: it waited for something outside/);
    expect(failures.join()).toMatch(/app\.ts:9: it waited for a child process/);
    expect(report.functions?.map(({ functionMs }) => functionMs.count)).toEqual([0, 0]);
    expect(JSON.stringify(report.regions)).not.toMatch(/"transactionMs":\{"count":1/);
  });

  test(`on ${runtime}: each region has a copy, which may write, serve, listen and schedule at its top`, async () => {
    using project = projectOn(runtime, {
      "memory.ts": "export const memory = { calls: 0 };",
      "counter.cjs": "exports.counter = { starts: 0 };",
      "app.ts": `import { createServer } from "node:http"; import { memory } from "./memory.ts"; import common from "./counter.cjs"; ${LOG}
        const kv = await Deno.openKv();
        const id = ((await kv.get(["copies"])).value ?? 0) + ++common.counter.starts;
        await kv.set(["copies"], id);
        await new Promise((resolve) => setTimeout(resolve, 3_000));
        await Deno.cron("job", { minute: { every: 1 } }, () => log(["cron", id, new Date().getUTCSeconds()]));
        await new Promise((resolve) => createServer().listen(1, "127.0.0.1", resolve));
        export const channel = new BroadcastChannel("c");
        channel.onmessage = ({ data }) => log(["heard", id, Date.now() - data]);
        export async function call() {
          await kv.get(["a"]);
          (await import("./memory.ts")).memory.calls++;
          if (memory.calls === 100) log(["calls", id]);
        }
        await Deno.serve?.({ port: 1, hostname: "127.0.0.1" }, () => new Response()).finished;
        await kv.listenQueue(log);`,
      "load.ts": script(
        `${APPLICATION} duration: "60s", workloads: [work("call"), work("call", ASIA)]`,
        `async ({ app, openClient, inflict }) => {
          app.channel.postMessage(Date.now());
          await (await openClient(US)).enqueue(["queued"]);
        }`,
      ),
    });
    const { logged, failures, warnings } = await run(project);
    expect(failures).toEqual([]);
    expect(logged.toSorted()).toEqual([
      ["calls", 1],
      ["calls", 2],
      ["cron", 1, 0],
      ["heard", 2, expect.closeTo(111, -1)],
      ["queued"],
    ]);
    expect(warnings).not.toMatch(/share|real time/);
  });

  test(`on ${runtime}: a broadcast does not wait for a slow link that was healed`, async () => {
    using project = projectOn(runtime, {
      "app.ts": `${LOG} export const call = () => {}; export const channel = new BroadcastChannel("c");
        channel.onmessage = ({ data }) => log([Date.now() - data]);`,
      "load.ts": script(
        `${APPLICATION} duration: "5s", workloads: [work("call"), work("call", ASIA)]`,
        `async ({ app, inflict, nowMs, until }) => {
          await inflict({ kind: "slow-link", a: ASIA, rttMs: 60_000 });
          app.channel.postMessage(Date.now());
          await until(nowMs() + 900);
          await inflict({ kind: "heal" });
          app.channel.postMessage(Date.now());
        }`,
      ),
    });
    expect((await run(project)).logged).toEqual([[expect.closeTo(1_000, -1)], [expect.closeTo(111, -1)]]);
  });

  test(`on ${runtime}: a script that extends another script gets no warning about shared memory`, async () => {
    using project = projectOn(runtime, {
      "base.ts": script('workloads: [US, ASIA].map((region) => work("read", region, (kv) => kv.get(["a"])))'),
      "load.ts": `import { defineScenario } from "kvorum/scenario";
        import { scenario as base } from "./base.ts";
        export const scenario = defineScenario({ ...base.input, name: "extended" });`,
    });
    expect(await run(project)).toMatchObject({ exitCode: 0, warnings: expect.not.stringContaining("share") });
  });

  test(`on ${runtime}: a plain import is shared, runs on the run's clock, and repeats with its seed`, async () => {
    using project = projectOn(runtime, {
      "app.ts": `const kv = await Deno.openKv();
        await new Promise((resolve) => setTimeout(resolve, 5));
        export const state = { issuedAt: Date.now(), ticks: 0 };
        setInterval(() => state.ticks++, 600);
        export const call = () => kv.set(["a"], 1);`,
      "load.ts": script(
        'workloads: [work("call", US, call), work("call", ASIA, call)]',
        `async (stage) => {
          const isValid = state.issuedAt <= Date.now() && state === (await import("./app.ts")).state;
          await stage.until(2_000);
          log([isValid, state.ticks, Math.random(), crypto.randomUUID(), randomBytes(4).toString("hex")]);
        }`,
        `import { randomBytes } from "node:crypto"; import { call, state } from "./app.ts"; ${LOG}`,
      ),
    });
    const single = await run(project, ["--on", "sim", "--seed", "3"]);
    expect(single.warnings).toContain("All regions share the memory of app.ts");
    const { logged } = await run(project, ["--on", "sim", "--seeds", "1..3"]);
    expect(logged.map((it) => it.slice(0, 2))).toEqual(Array(3).fill([true, 3]));
    expect(logged.filter((it) => it[2] === single.logged[0][2])).toEqual(single.logged);
  });

  test.for([
    ['throw new Error("set API_KEY");', /did not start in us-east4: lib\/app\.ts:4: set API_KEY/],
    ["process.exit(0);", /app\.ts:4: the application exited with code 0/],
    ['import "missing";', /app\.ts:4: .*missing/],
  ] as const)(`on ${runtime}: a copy that does not start is named with its line: %s`, async ([line, message]) => {
    using project = projectOn(runtime, {
      "app.ts": 'import "./lib/app.ts";',
      "lib/app.ts": `interface A {\n}\nexport {};\n${line}`,
      "load.ts": script(APPLICATION),
    });
    const { exitCode, stderr } = await kvorum(project, "run", "load.ts", "--on", "sim");
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(message)]);
  });
}

const WORKSPACE = {
  "deno.jsonc":
    '{ "workspace": ["./keys"], "imports": { "@/": "./" }, /* frozen */ "lock": { "frozen": true }, "tasks": { "dev": "deno run --env-file app.ts" } }',
  ".env": "PREFIX=shop",
  "keys/deno.json": '{ "name": "@shop/keys", "exports": "./mod.ts", "imports": { "own": "./own.ts" } }',
  "keys/mod.ts": 'export * from "own";',
  "keys/own.ts": 'export const key = [Deno.env.get("PREFIX")];',
  "db.ts": "export const kv = await Deno.openKv();",
  "app.ts": `import { key } from "@shop/keys"; import { kv } from "@/db.ts"; ${LOG}
    log(Math.random());
    export const call = () => kv.set(key, 1);`,
  "load.ts": script(`${APPLICATION} workloads: [work("call")]`),
};

test("a Deno workspace runs on processes, with the lag of its links, and Ctrl-C stops it", async () => {
  using project = new Project({
    ...WORKSPACE,
    "load.ts": script(
      `${APPLICATION} duration: "10m", workloads: [work("call")]`,
      'async (stage) => { await stage.until(3_000); console.error("measured"); }',
    ),
  });
  const command = new DevSession(project.start(["node", PROGRAM, "run", "load.ts", "--json"]));
  await command.logged(/^measured/m);
  expect(await command.stop()).toBe(1);
  const { aborted, regions, functions }: Report = JSON.parse(command.stdout);
  expect([aborted, functions?.[0]?.failed]).toEqual([true, 0]);
  const asia = regions.find(({ region }) => region === ASIA);
  expect(asia?.unmeasured).toBeUndefined();
  expect(asia?.replicationLagMs?.p50).toBeGreaterThan(100);
  expect(project.read("deno.jsonc")).toBe(WORKSPACE["deno.jsonc"]);
  expect(existsSync(join(project.directory, "deno.lock"))).toBe(false);
});

test.for([
  ["sweep", "load.ts", "--vary", "workloads.0.ratePerSecond=1,2", "--seeds", "1..2", "--strict", "--json"],
  ["fidelity", "load.ts"],
])("%s runs a Deno workspace", async (words) => {
  using project = new Project(WORKSPACE);
  expect(await kvorum(project, ...words)).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(/^= /m) });
});

test("a clone runs a Deno workspace from its sources", async () => {
  using project = new Project(WORKSPACE);
  const program = join(REPOSITORY_DIRECTORY, "packages", "cli", "bin", "kvorum.mjs");
  const { exitCode, stderr } = await project.run(["node", program, "run", "load.ts", "--on", "sim"]);
  expect(exitCode, stderr).toBe(0);
});

test("without Deno, a script runs on Node if it loads there, and is otherwise told what is missing", async () => {
  using project = new Project({ ...WORKSPACE, "plain.ts": script("") }, { hasDeno: false });
  expect(await kvorum(project, "scenario", "check", "plain.ts")).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining("ran on Node"),
  });
  const { exitCode, stderr } = await kvorum(project, "run", "load.ts", "--on", "sim");
  expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/app\.ts:1: .*\n.*install Deno 2\.9/)]);
});

test("a project without a manifest runs in Deno if Node cannot load it", async () => {
  using project = new Project({ "app.ts": `${LOG} log(Deno.env.get("NO_COLOR"));`, "load.ts": script(APPLICATION) });
  expect((await run(project)).logged).toEqual(["1", "1"]);
});

test("a copy that needs a compiler runs on Node, and an address in it is not contacted", async () => {
  using project = projectOn("node", {
    "kind.ts": "export enum Kind { A }",
    "app.ts": `import { openKv } from "kvorum"; import * as remote from "@deno/kv"; import { Kind } from "./kind";
      const handles = [await openKv("127.0.0.1:1"), await remote.openKv("http://127.0.0.1:1", { implementation: "remote" })];
      export const call = () => Promise.all(handles.map((kv) => kv.set([Kind.A], 1)));`,
    "load.ts": script(`${APPLICATION} workloads: [work("call", ASIA)]`),
  }).install();
  const { report, failures } = await run(project);
  expect([failures, report.functions?.[0]?.functionMs.p50]).toEqual([[], expect.closeTo(222, -1)]);
});

test("the handler of Deno.serve is the copy's fetch", async () => {
  using project = projectOn("deno", {
    "app.ts": `const kv = await Deno.openKv();
      Deno.serve({ hostname: "127.0.0.1" }, async ({ url }) => Response.json(await kv.get([url])));`,
    "load.ts": script(
      `${APPLICATION} workloads: [work("get", ASIA, (_, { app }) => app.fetch(new Request("http://localhost/")))]`,
    ),
  });
  const { report, failures } = await run(project);
  expect([failures, report.functions?.[0]?.functionMs.p50]).toEqual([[], expect.closeTo(222, -1)]);
});

test("no seed inherits the state that another left in a package", async () => {
  using project = projectOn("node", {
    "node_modules/ids/index.js": "let last = 0; exports.next = () => ++last;",
    "load.ts": script("", "async () => log(next())", `import { next } from "ids"; ${LOG}`),
  });
  const seeds = availableParallelism() + 1;
  expect((await run(project, ["--on", "sim", "--seeds", `1..${seeds}`])).logged).toEqual(Array(seeds).fill(1));
});

test("a failed teardown leads the report and fails a strict sweep, and a handled call keeps its error code", async () => {
  using project = projectOn("node", {
    "load.ts": script(`workloads: [work("call", ASIA, (kv) => kv.get(["a"], { timeoutMs: 50 }).catch(() => {}))],
      teardown: () => Promise.reject(new Error("stock"))`),
  });
  const { stdout } = await kvorum(project, "run", "load.ts", "--on", "sim");
  expect(stdout).toMatch(/^The check "script: teardown" failed:\n.*stock/);
  expect(stdout).toContain("4 calls failed (deadline_exceeded 4)");
  const sweep = await kvorum(project, "sweep", "load.ts", "--vary", "duration=1s,2s", "--seeds", "1..1", "--strict");
  expect([sweep.exitCode, sweep.stdout]).toEqual([1, expect.stringContaining("teardown")]);
});

test("in Deno, a CommonJS package may require JSON and an ES module", async () => {
  using project = projectOn("deno", {
    "package.json": '{ "type": "module", "dependencies": { "common": "*" } }',
    "node_modules/common/package.json": '{ "name": "common" }',
    "node_modules/common/index.js": 'module.exports = [require("./package.json").name, require("./outer.mjs").value];',
    "node_modules/common/outer.mjs": 'export * from "./inner.mjs";',
    "node_modules/common/inner.mjs": "export const value = 7;",
    "app.ts": `import values from "common"; ${LOG} log(values);`,
    "load.ts": script(APPLICATION),
  });
  expect((await run(project)).logged[0]).toEqual(["common", 7]);
});

test("app.fetch names the line of a server that has no handler to call", async () => {
  using project = projectOn("deno", {
    "app.ts": 'Deno.listen({ hostname: "127.0.0.1", port: 1 });',
    "load.ts": script(APPLICATION, '({ app }) => app.fetch(new Request("http://localhost/"))'),
  });
  expect((await run(project)).failures.join()).toContain("app.ts:1 uses Deno.listen");
});

test.for([
  [
    "a loop for each connection",
    "for await (const socket of listener) (async () => { for await (const event of Deno.serveHttp(socket)) await handle(event); })();",
  ],
  ["one loop for all requests", "for (;;) handle(await Deno.serveHttp(await listener.accept()).nextRequest());"],
])("app.fetch reaches a server on Deno.serveHttp with %s, and each operation has its own calls", async ([, loop]) => {
  const workloads = `workloads: [1, 3].map((writes) => work("write-" + writes, ASIA, (_, { app }) => app.fetch(new Request("http://app/" + writes)))),`;
  using project = projectOn("deno", {
    "app.ts": `const kv = await Deno.openKv();
      const listener = Deno.listen({ hostname: "127.0.0.1", port: 1 });
      async function handle({ request, respondWith }) {
        for (let i = 0; i < Number(request.url.at(-1)); i++) await kv.set([i], i);
        await respondWith(new Response(null, { status: 201 }));
      }
      (async () => { ${loop} })();`,
    "load.ts": script(APPLICATION + workloads),
  });
  const { exitCode, stdout } = await kvorum(project, "run", "load.ts", "--on", "sim");
  expect(stdout).toMatch(/^write-1 .* 22\d ms .* 0 +1\nwrite-3 .* 6[67]\d ms .* 0 +3$/m);
  expect(exitCode).toBe(0);
});
