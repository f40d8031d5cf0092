// The guard of a script's workers does not change a worker that uses no store. The same application without kvorum is the oracle.
// The runs are on processes, since virtual time adds a probe to each worker.
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { expect, test } from "vitest";
import { PROGRAM, Project, type Runtime } from "./project.ts";
import { run, script } from "./run-script.ts";

const PORT = 'const port = require("node:worker_threads").parentPort;';
const TSX = JSON.stringify(createRequire(import.meta.url).resolve("tsx/cjs"));

const FILES = {
  "package.json": "{}",
  "main.cjs": `${PORT} port.postMessage([require.main === module, module.parent === null]); // Not import.meta.main`,
  "order.cjs": `${PORT} const order = []; Promise.resolve().then(() => order.push("promise")); process.nextTick(() => order.push("tick"));
    setTimeout(() => port.postMessage(order));`,
  "flags.cjs": `${PORT} port.postMessage([globalThis.isPreloaded, process.execArgv]);`,
  "preload.mjs": "globalThis.isPreloaded = true;",
  "typed.ts":
    'import { parentPort } from "node:worker_threads"; import { two } from "./two"; parentPort.postMessage(two);',
  "two.ts": "export const two: number = 2;",
  "rate.mjs": `let rate = 0; const seen = [];
    onmessage = async ({ data }) => {
      if (data.rate) rate = await data.rate; else seen.push(data * rate);
      if (data === 100) postMessage(seen);
    };`,
  "main.mjs": '#!/usr/bin/env deno\n// A comment\npostMessage([import.meta.main, "import.meta.main"]);',
  "destructured.mts": "const { main }: ImportMeta = import.meta; postMessage(main);",
  "shared.mjs": 'import { double } from "./store.mjs"; postMessage(double(2));',
  "store.mjs": 'export const kv = await Deno.openKv("./shop.db"); export const double = (x) => 2 * x;',
};

/** Each starts a nested worker too, for which the guard needs those globals. */
const evalOf = (declarations: string): string =>
  `new Thread(${JSON.stringify(`${PORT} ${declarations}
    new (require("node:worker_threads").Worker)(require("node:worker_threads").workerData).on("message", async (nested) =>
      port.postMessage([nested, typeof process, new Function("return typeof port")(), typeof fetch(), typeof (await import("node:os")).cpus]));`)},
    { eval: true, workerData: path("main.cjs") })`;

const THREADS = {
  commonJs: 'new Thread(path("main.cjs"))',
  constants: evalOf('const process = require("node:process"), URL = 1, Map = 2, JSON = 3, fetch = () => 4;'),
  functions: evalOf("function process() {} function URL() {} function fetch() {}"),
};
const CASES: Readonly<Record<Runtime, Readonly<Record<string, string>>>> = {
  node: {
    ...THREADS,
    order: 'new Thread(path("order.cjs"))',
    requireHook: `new Thread(path("typed.ts"), { execArgv: ["-r", ${TSX}] })`,
    flags: 'new Thread(path("flags.cjs"))',
  },
  deno: {
    ...THREADS,
    microtasks: `(() => {
      const worker = web("rate.mjs");
      worker.postMessage({ rate: 3 });
      for (let i = 1; i <= 50; i++) worker.postMessage(i);
      let next = 51;
      const timer = setInterval(() => (next > 100 ? clearInterval(timer) : worker.postMessage(next++)), 1);
      return worker;
    })()`,
    main: 'web("main.mjs")',
    mainWithoutPermissions: 'web("main.mjs", "none")',
    destructured: 'web("destructured.mts", "none")',
    unusedStore: 'web("shared.mjs")',
  },
};
/** A worker cannot be given the first and the third. */
const NODE_FLAGS = ["--title", "shop", "--expose-gc", "--import", "./preload.mjs"];

test.for(["node", "deno"] as const)("on %s, workers answer as they do without kvorum", async (runtime) => {
  const cases = Object.entries(CASES[runtime]);
  using project = new Project({
    ...FILES,
    ...(runtime === "deno" && { "deno.json": '{ "unstable": ["kv", "worker-options"] }' }),
    "app.mjs": `import { Worker as Thread } from "node:worker_threads";
      const path = (name) => import.meta.dirname + "/" + name;
      const web = (name, permissions) => new Worker(new URL(name, import.meta.url), { type: "module", deno: { permissions } });
      const answerOf = (worker) => new Promise((resolve, reject) => worker.on
        ? worker.on("message", resolve).on("error", reject)
        : Object.assign(worker, { onmessage: ({ data }) => resolve(data), onerror: reject })).finally(() => worker.terminate());
      export async function tour() {
        ${cases.map(([name, start]) => `console.error("= ${name} " + JSON.stringify(await answerOf(${start})));`).join("\n")}
      }`,
    "plain.mjs": 'import { tour } from "./app.mjs"; await tour(); process.exit();',
    "load.mjs": script('application: () => import("./app.mjs")', "({ app }) => app.tour()"),
  });
  const flags = runtime === "node" ? NODE_FLAGS : [];
  const guarded = await project.run(["node", ...flags, PROGRAM, "run", "load.mjs", "--out", "../out"]);
  expect(readdirSync(project.directory)).not.toContain("shop.db");
  const plain = await project.run([runtime, ...(runtime === "node" ? flags : ["run", "-A"]), "plain.mjs"]);
  expect(plain.stderr.match(/^= .*/gm), plain.stderr).toHaveLength(cases.length);
  expect(guarded.stderr.match(/^= .*/gm), guarded.stderr).toEqual(plain.stderr.match(/^= .*/gm));
});

test("a script that tsx compiles may send a function to a worker as text", async () => {
  const play = `async () => {
    const { Worker } = process.getBuiltinModule("node:worker_threads");
    const work = () => {
      const double = (n: number) => 2 * n;
      process.getBuiltinModule("node:worker_threads").parentPort.postMessage(double(2));
    };
    const worker = new Worker("(" + work + ")()", { eval: true });
    assert.equal(await new Promise((resolve, reject) => worker.on("message", resolve).on("error", reject)), 4);
  }`;
  const load = script('workloads: [work("write", (kv) => kv.set(["a"], 1))]', play);
  const { exitCode, problems, stderr } = await run({ "app.ts": "export {};", "load.ts": load });
  expect([exitCode, problems], stderr).toEqual([0, []]);
});
