// No wait on virtual time overtakes a worker, and no worker stops the clock for good: in scripts and in tests, for each kind of worker.
import type { Report } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { PROGRAM, Project, type Runtime } from "./project.ts";

/** `computeMs` is real time, and longer than any tool waits for work that it does not know. */
const WORKER = `
  const compute = (ms) => { for (const end = Date.now() + ms; Date.now() < end; ); };
  const tasks = {
    compute: (ms) => (compute(ms), post(ms)),
    silent: () => {},
    progress: () => [1, 2, "done"].forEach((it) => (compute(80), post(it))),
    hash: async () => {
      post("started");
      const key = await crypto.subtle.importKey("raw", new Uint8Array(8), "PBKDF2", false, ["deriveBits"]);
      await crypto.subtle.deriveBits({ name: "PBKDF2", hash: "SHA-256", salt: new Uint8Array(8), iterations: 400_000 }, key, 256);
      post("done");
    },
    sleep: (ms) => setTimeout(post, ms, "done"),
    endless: () => { post("started"); for (;;); },
    fail: () => { compute(80); throw new Error("failed"); },
    close: () => (compute(80), post("done"), close()),
    port: (port) => (port.onmessage = ({ data }) => (compute(80), port.postMessage(data))),
    block: (cells) => { for (let seen = 0; ; seen++) (Atomics.wait(cells, 0, seen), compute(80), post("done")); },
  };
  listen(([name, input]) => void tasks[name](input));`;

const THREADS = {
  worker: `import { parentPort } from "node:worker_threads";
    const [post, listen, close] = [(it) => parentPort.postMessage(it), (it) => parentPort.on("message", it), () => process.exit()];`,
  parent: `import { Worker } from "node:worker_threads";
    const create = (url, emit) => new Worker(url).on("message", emit).on("error", ({ message }) => emit(message));`,
};
const WEB = {
  worker: "const [post, listen] = [(it) => postMessage(it), (it) => (onmessage = ({ data }) => it(data))];",
  parent: `const create = (url, emit) => Object.assign(new Worker(url, { type: "module" }), {
    onmessage: ({ data }) => emit(data), onerror: (event) => (event.preventDefault(), emit(event.message.split(": ").at(-1))) });`,
};

/** Each case runs under a timeout of 5 s. It gives its result and the virtual time that it took. */
const CASES = {
  "short-lived": ['const worker = start(); return worker.ask("compute", 150).finally(worker.stop)', "150 after 0"],
  pool: [
    'return Promise.all([150, 1, 80, 2].map((ms, i) => pool[i % 2].ask("compute", ms, ms)))',
    "150,1,80,2 after 0",
  ],
  "a listener's message and timer": [
    `return new Promise((resolve) => {
      const worker = create(new URL("worker.mjs", import.meta.url), (ms) =>
        ms === 1 ? worker.postMessage(["compute", 150]) : setTimeout(resolve, 10, ms));
      worker.postMessage(["compute", 1]);
    })`,
    "150 after 10",
  ],
  "idle pool": ['await sleep(1_000); return "slept"', "slept after 1000"],
  sleep: ['return pool[0].ask("sleep", 100)', "done after 0"],
  error: ['return start().ask("fail")', "failed after 0"],
  close: ['const result = await start().ask("close"); await sleep(10); return result', "done after 10"],
  "close while another computes": [
    'return Promise.all([pool[0].ask("compute", 500), start().ask("close")])',
    "500,done after 0",
  ],
  terminate: [
    'const worker = start(); await worker.ask("endless"); await worker.stop(); await sleep(10); return "stopped"',
    "stopped after 10",
  ],
  port: [
    `const [worker, { port1, port2 }] = [start(), new MessageChannel()];
    worker.post(["port", port2], [port2]);
    port1.postMessage("echo");
    return new Promise((resolve) => (port1.onmessage = ({ data }) => resolve(data))).finally(() => (port1.close(), worker.stop()))`,
    "echo after 0",
  ],
} as const;

/** These need a probe in the worker. */
const PROBED_CASES = {
  progress: ['return pool[0].ask("progress", 0, "done")', "done after 0"],
  "never answers": ['return pool[0].ask("silent")', "timed out after 5000"],
  asynchronous: ['return pool[0].ask("hash", 0, "done")', "done after 0"],
  blocked: [
    `const [worker, cells] = [start(), new Int32Array(new SharedArrayBuffer(4))];
    cells[0] = 1;
    const result = await worker.ask("block", cells); await sleep(10); await worker.stop(); return result`,
    "done after 10",
  ],
} as const;

/** A seed repeats a script, so its results come in the order of the requests. */
const SCRIPT_CASES = {
  order: [
    'const order = []; await Promise.all([150, 1].map(async (ms, i) => order.push(await pool[i].ask("compute", ms)))); return order',
    "150,1 after 0",
  ],
} as const;

type Cases = Readonly<Record<string, readonly [string, string?]>>;

const applicationOf = (parent: string, cases: Cases): string => `${parent}
  const kv = await Deno.openKv();
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  function start() {
    const listeners = new Set();
    const worker = create(new URL("worker.mjs", import.meta.url), (data) => listeners.forEach((it) => it(data)));
    const ask = (name, input, awaited) => new Promise((resolve) => {
      listeners.add((data) => data === (awaited ?? data) && resolve(data));
      worker.postMessage([name, input]);
    });
    return { ask, post: (...values) => worker.postMessage(...values), stop: () => worker.terminate() };
  }
  const pool = [start(), start()];
  const cases = { ${Object.entries(cases).map(([name, [body]]) => `"${name}": async () => { ${body} }`)} };
  export async function observe() {
    for (const [name, run] of Object.entries(cases)) {
      await kv.get([name]);
      let timer;
      const [write, startMs] = [kv.set([name], 1), performance.now()];
      const result = await Promise.race([run(), new Promise((resolve) => (timer = setTimeout(resolve, 5_000, "timed out")))]);
      console.error("= " + name + ": " + result + " after " + Number((performance.now() - startMs).toFixed(1)));
      clearTimeout(timer);
      await write;
    }
  }`;

const SCRIPT = `import { defineScenario } from "kvorum/scenario";
  export const scenario = defineScenario({ name: "workers", topology: "local", duration: "1s", application: () => import("./app.mjs"),
    workloads: [{ kind: "function", name: "all", clientRegion: "local", ratePerSecond: 1, arrivals: "fixed", run: (_, { app }) => app.observe() }] });`;

const TEST = `import { createCluster, routeOpenKv } from "kvorum/testing";
  const cluster = await createCluster("local");
  routeOpenKv(cluster, { virtualTime: true });
  const { observe } = await import("./app.mjs");
  await Promise.all([observe(), cluster.advance(60_000)]);
  process.exit();`;

function projectOf(runtime: Runtime, kind: typeof WEB, cases: Cases): Project {
  return new Project({
    ...(runtime === "deno" && { "deno.json": "{}" }),
    "worker.mjs": kind.worker + WORKER,
    "app.mjs": applicationOf(kind.parent, cases),
    "script.mjs": SCRIPT,
    "test.mjs": TEST,
  }).install();
}

const expectedOf = (cases: Cases): string[] => Object.entries(cases).map(([name, [, result]]) => `${name}: ${result}`);
const observedIn = (stderr: string): string[] => stderr.match(/(?<=^= ).*/gm) ?? [];

async function runScript(project: Project): Promise<{ observed: string[]; problems: string[] }> {
  const { stdout, stderr, exitCode } = await project.run(["node", PROGRAM, "run", "script.mjs", "--on=sim", "--json"]);
  expect(exitCode, stderr).toBeLessThan(2);
  const { checks = [], warnings = [] }: Report = JSON.parse(stdout);
  const failures = checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
  return { observed: observedIn(stderr), problems: [...failures, ...warnings.filter((it) => /real time/.test(it))] };
}

for (const [worker, runtime, kind, cases] of [
  ["node:worker_threads on Node", "node", THREADS, { ...CASES, ...PROBED_CASES }],
  ["a web worker on Deno", "deno", WEB, { ...CASES, ...PROBED_CASES }],
  ["node:worker_threads on Deno", "deno", THREADS, CASES],
] as const) {
  test(`${worker}: in a script`, async () => {
    using project = projectOf(runtime, kind, { ...SCRIPT_CASES, ...cases });
    expect(await runScript(project)).toEqual({ observed: expectedOf({ ...SCRIPT_CASES, ...cases }), problems: [] });
  });

  test(`${worker}: in a test, during advance()`, async () => {
    using project = projectOf(runtime, kind, cases);
    const { stderr } = await project.run([runtime, ...(runtime === "deno" ? ["run", "-A"] : []), "test.mjs"]);
    expect(observedIn(stderr), stderr).toEqual(expectedOf(cases));
  });

  test(`${worker}: a script names a worker whose sleep a timeout has overtaken`, { tags: ["full"] }, async () => {
    using project = projectOf(runtime, kind, { sleep: ['return pool[0].ask("sleep", 600_000)'] });
    expect((await runScript(project)).problems).toContainEqual(expect.stringContaining("it waited for a worker"));
  });
}

test("a timeout ends an endless computation, and a script names the worker", { tags: ["full"] }, async () => {
  using project = projectOf("node", THREADS, { endless: ['return pool[0].ask("compute", 600_000)'] });
  expect(await runScript(project)).toEqual({
    observed: ["endless: timed out after 5000"],
    problems: expect.arrayContaining([expect.stringContaining("it waited for a worker (worker.mjs)")]),
  });
});
