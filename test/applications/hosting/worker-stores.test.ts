// No worker of a script reaches a real store, and a worker behaves otherwise as it does without kvorum: for each way to start a worker,
// each way to open a store, and each nesting. The same application without kvorum is the oracle for the second part.
import { readdirSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { PROGRAM, Project, type Runtime } from "./project.ts";
import { script } from "./run-script.ts";

/** `start(kind, message)` resolves to the worker's answer. The message is posted at once, before the worker has loaded. */
const START = `import { Worker as Thread } from "node:worker_threads"; import { fileURLToPath } from "node:url";
  const url = (name) => new URL(name, import.meta.url), work = JSON.stringify(url("work.mjs").href);
  const web = 'import { work } from ' + work + '; if (import.meta.main) onmessage = async ({ data }) => postMessage(await work(data));';
  const thread = 'const port = process.getBuiltinModule("node:worker_threads").parentPort; port.on("message", async (data) => port.postMessage(await (await import(' + work + ')).work(data)));';
  const kinds = {
    thread: () => new Thread(url("thread.mjs")),
    commonJs: () => new Thread(fileURLToPath(url("thread.cjs")), { execArgv: [] }),
    eval: () => new Thread(thread, { eval: true }),
    threadData: () => new Thread(new URL("data:text/javascript," + encodeURIComponent(thread))),
    web: () => new Worker(url("web.mjs"), { type: "module" }),
    webMain: () => new Worker(url("main.ts").href, { type: "module" }),
    webData: () => new Worker("data:text/javascript;base64," + btoa(web), { type: "module" }),
    blob: () => {
      const blob = URL.createObjectURL(new Blob([web], { type: "text/javascript" }));
      try { return new Worker(blob, { type: "module" }); } finally { URL.revokeObjectURL(blob); }
    },
  };
  export function start(kind, message) {
    const worker = kinds[kind]();
    worker.postMessage(message);
    return new Promise((resolve, reject) => worker.on
      ? worker.on("message", resolve).on("error", reject)
      : Object.assign(worker, { onmessage: ({ data }) => resolve(data), onerror: reject })).finally(() => worker.terminate());
  }`;

const WORK = `import { start } from "./start.mjs";
  const register = async (path) => (await import("kvorum/register"), Deno.openKv(path));
  const openers = {
    deno: (path) => Deno.openKv(path),
    kvorum: async (path) => (await import("kvorum")).openKv(path),
    package: async (path) => (await import("@deno/kv")).openKv(path, { accessToken: "token" }),
    implementation: async (path) => (await import("@deno/kv")).openKv(path, { accessToken: "token", implementation: /^http/.test(path) ? "remote" : "sqlite" }),
    register,
  };
  export async function work({ kinds: [kind, ...kinds], opens }) {
    if (kind !== undefined) return await start(kind, { kinds, opens });
    const results = [];
    for (const [opener, path] of opens) {
      const kv = await openers[opener](path ?? undefined);
      const resultOf = async (call) => {
        try {
          await call();
          return "written";
        } catch (error) {
          return /^a Worker cannot use .* Make the KV calls in the main thread/.test(error.message) ? "refused" : error.message;
        }
      };
      const found = new Set([await resultOf(() => kv.set(["a"], 1))]);
      if (found.has("refused")) {
        const calls = [() => kv.get(["a"]), () => kv.getMany([["a"]]), () => kv.list({ prefix: [] }).next(), () => kv.delete(["a"]),
          () => kv.atomic().sum(["n"], 1n).commit(), () => kv.enqueue(1), () => kv.watch([["a"]], { raw: true }).getReader().read()];
        // KV Connect has no listeners.
        if (!/^http/.test(path)) calls.push(() => kv.listenQueue(() => {}));
        for (const call of calls) found.add(await resultOf(call));
      }
      await kv.close();
      results.push([...found].join("+"));
    }
    return results;
  }`;

const FILES = {
  "start.mjs": START,
  "work.mjs": WORK,
  "thread.mjs": `import { parentPort } from "node:worker_threads"; import { work } from "./work.mjs";
    if (process.argv[1].endsWith("thread.mjs")) parentPort.on("message", async (data) => parentPort.postMessage(await work(data)));`,
  "thread.cjs": `const { parentPort } = require("node:worker_threads");
    if (require.main === module) parentPort.on("message", async (data) => parentPort.postMessage(await (await import("./work.mjs")).work(data)));`,
  "web.mjs": `import { work } from "./work.mjs";
    onmessage = async ({ data }) => postMessage(location.href.endsWith("/web.mjs") && (await fetch("./web.mjs")).ok && (await work(data)));`,
  "main.ts": `import { work } from "./work.mjs"; enum Compiled { yes = 1 }
    if (import.meta.main && Compiled.yes) self.onmessage = async ({ data }: MessageEvent) => self.postMessage(await work(data));`,
};

const THREADS = ["thread", "commonJs", "eval", "threadData"];
const KINDS = { node: THREADS, deno: [...THREADS, "web", "webMain", "webData", "blob"] };

interface Case {
  readonly kinds: readonly string[];
  readonly opens: readonly (readonly [opener: string, path: string | null])[];
}

/** Each kind alone and inside another, and every opener in one nested worker of each family. */
function casesOf(runtime: Runtime, url: string): readonly Case[] {
  const kinds = KINDS[runtime];
  const openers = [...(runtime === "deno" ? ["deno"] : []), "kvorum", "package", "implementation", "register"];
  const pathsOf = (opener: string) => [
    `./${opener}.db`,
    url,
    ":memory:",
    ...(/^(?:package|impl)/.test(opener) ? [] : [null]),
  ];
  const all = openers.flatMap((opener) => pathsOf(opener).map((path) => [opener, path] as const));
  return [
    ...kinds
      .flatMap((kind, i) => [[kind], [kinds.at(i - 1) ?? "", kind]])
      .map((nested) => ({ kinds: nested, opens: [[runtime === "deno" ? "deno" : "package", "./shop.db"] as const] })),
    ...(runtime === "deno" ? ["thread", "web"] : ["thread"]).map((kind) => ({ kinds: [kind, kind], opens: all })),
  ];
}

function projectOf(runtime: Runtime, cases: readonly Case[]): Project {
  return new Project({
    ...FILES,
    ...(runtime === "deno" && { "deno.json": '{ "unstable": ["kv"] }' }),
    "app.ts": `import { work } from "./work.mjs";
      export async function tour() { for (const it of ${JSON.stringify(cases)}) console.error("= " + it.kinds + ": " + await work(it)); }`,
    "plain.ts": 'import { tour } from "./app.ts"; await tour(); process.exit();',
    "load.ts": script("", "({ app }) => app.tour()"),
  }).install();
}

const observedIn = (stderr: string): string[] => stderr.match(/(?<=^= ).*/gm) ?? [];

test.for(["node", "deno"] as const)("on %s and virtual time, every store but one in memory is refused", (runtime) =>
  expectRefusals(runtime, ["--on", "sim"]),
);
test.for(["node", "deno"] as const)("on %s and processes too", { tags: ["full"] }, (runtime) =>
  expectRefusals(runtime, []),
);

async function expectRefusals(runtime: Runtime, words: readonly string[]): Promise<void> {
  let requests = 0;
  const server = createServer((_, response) => response.writeHead(400).end(String(++requests)));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const cases = casesOf(runtime, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  using project = projectOf(runtime, cases);
  const { stderr, exitCode } = await project.run(["node", PROGRAM, "run", "load.ts", "--out", "../out", ...words]);
  expect(observedIn(stderr), stderr).toEqual(
    cases.map(
      ({ kinds, opens }) => `${kinds}: ${opens.map(([, path]) => (path === ":memory:" ? "written" : "refused"))}`,
    ),
  );
  const stores = readdirSync(project.directory).filter((name) => /\.db|\.kvorum/.test(name));
  expect({ stores, requests, exitCode }).toEqual({ stores: [], requests: 0, exitCode: 0 });
}

test.for(["node", "deno"] as const)("on %s without kvorum, the same workers write the file", async (runtime) => {
  const cases = casesOf(runtime, "").filter(({ opens }) => opens.length === 1);
  using project = projectOf(runtime, cases);
  const { stderr } = await project.run([runtime, ...(runtime === "deno" ? ["run", "-A"] : []), "plain.ts"]);
  expect(observedIn(stderr), stderr).toEqual(cases.map(({ kinds }) => `${kinds}: written`));
});

test("a worker is guarded under a flag of Node that it cannot be given", async () => {
  using project = projectOf("node", [{ kinds: ["thread", "thread"], opens: [["kvorum", "./shop.db"]] }]);
  const { stderr } = await project.run(["node", "--expose-gc", PROGRAM, "run", "load.ts", "--on", "sim"]);
  expect(observedIn(stderr), stderr).toEqual(["thread,thread: refused"]);
});

test.for([
  ["Deno itself starts kvorum", ["deno", "run", "-A"], []],
  ["seeds run in threads", ["node"], ["--seeds", "1..2"]],
  ["Deno itself starts kvorum, and seeds run in threads", ["deno", "run", "-A"], ["--seeds", "1..2"]],
] as const)("a thread on Deno is guarded if %s", async ([, launcher, words]) => {
  using project = projectOf("deno", [{ kinds: ["thread"], opens: [["kvorum", "./shop.db"]] }]);
  const { stderr } = await project.run([...launcher, PROGRAM, "run", "load.ts", "--on", "sim", ...words]);
  expect([...new Set(observedIn(stderr))], stderr).toEqual(["thread: refused"]);
});

test("a web worker without permissions still runs", async () => {
  using project = new Project({
    "deno.json": '{ "unstable": ["kv", "worker-options"] }',
    "worker.ts": "onmessage = async () => (await Deno.openKv()).get([1]).catch((error) => postMessage(error.code));",
    "app.ts": `export const ask = () => new Promise((resolve) => {
      const worker = new Worker(new URL("worker.ts", import.meta.url), { type: "module", deno: { permissions: "none" } });
      worker.onmessage = ({ data }) => resolve(console.error("= " + data), worker.terminate());
      worker.postMessage(1);
    });`,
    "load.ts": script("", "({ app }) => app.ask()"),
  });
  const { stderr } = await project.run(["node", PROGRAM, "run", "load.ts", "--on", "sim"]);
  expect(observedIn(stderr), stderr).toEqual(["invalid_argument"]);
});
