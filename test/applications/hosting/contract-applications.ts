// Small applications that say what they observe of the tool that runs them. `own` is a client that the tool itself provides.

export interface Application {
  /** Its row in the table of differences, if it has one. */
  readonly name: string;
  /** What it observes under every tool, unless it has a row. */
  readonly expected?: string;
  readonly source: string;
}

/** A File takes its time from the real clock under every tool. */
const IS_VIRTUAL = 'Math.abs(Date.now() - new File([], "").lastModified) > 86_400_000';

/** Only a real clock may advance during real work. */
const TIME_OF_WORK = `elapsed === 0 || !(${IS_VIRTUAL}) ? "no virtual time" : elapsed + " ms"`;

const writing = (key: string): string => `
  export async function observe(own) {
    await kv.set(["${key}"], 1);
    return (await own.get(["${key}"])).value === 1 ? "cluster" : "another store";
  }`;

const SLEEPING = `
  export async function observe() {
    const start = Date.now();
    await sleep(40);
    const ends = [Date.now(), Temporal.Now.instant().epochMilliseconds];
    return ${IS_VIRTUAL} && ends.every((end) => end - start === 40) ? "virtual" : "real";
  }`;

export const APPLICATIONS: readonly Application[] = [
  {
    name: "`Deno.openKv()`",
    source: `const kv = await globalThis.Deno?.openKv();
      ${writing("deno").replace("await kv", 'if (!kv) return "missing"; await kv')}`,
  },
  {
    name: "openKv of kvorum",
    expected: "cluster",
    source: `import { openKv } from "kvorum"; const kv = await openKv(); ${writing("kvorum")}`,
  },
  {
    name: "openKv of @deno/kv",
    expected: "cluster",
    source: `import { openKv } from "@deno/kv"; const kv = await openKv(); ${writing("package")}`,
  },
  {
    name: "A path in `openKv` of `kvorum`",
    source: `import { existsSync } from "node:fs"; import { openKv } from "kvorum";
      const kv = await openKv("./data");
      export async function observe(own) {
        await kv.set(["path"], 1);
        const values = [(await kv.get(["path"])).value, (await own.get(["path"])).value];
        return existsSync("data") ? "a file" : values.join() === "1," ? "own database" : "default database";
      }`,
  },
  {
    name: "a write at import",
    expected: "stored",
    source: `import { openKv } from "@deno/kv"; await (await openKv()).set(["seeded"], "stored");
      export const observe = async (own) => (await own.get(["seeded"])).value;`,
  },
  {
    name: "a queue",
    expected: "delivered",
    source: `import { openKv } from "kvorum"; const kv = await openKv();
      export async function observe(own) {
        const received = new Promise((resolve) => kv.listenQueue(resolve));
        await own.enqueue("delivered");
        await kv.enqueue("delivered");
        return await received;
      }`,
  },
  {
    name: "a listener's concurrency",
    expected: "2 at once",
    source: `import { openKv } from "@deno/kv"; const kv = await openKv("./concurrency");
      export async function observe() {
        let [running, peak, done] = [0, 0, 0];
        const both = Promise.withResolvers();
        await kv.atomic().enqueue(1).enqueue(2).enqueue(3).enqueue(4).commit();
        await new Promise((resolve) => kv.listenQueue(async () => {
          peak = Math.max(peak, ++running);
          if (running === 2) both.resolve();
          await both.promise;
          running--;
          if (++done === 4) resolve();
        }, { concurrency: 2 }));
        return peak + " at once";
      }`,
  },
  {
    name: "a copied date",
    expected: "a date",
    source: 'export const observe = () => (new Date().constructor === Date ? "a date" : "an object");',
  },
  {
    name: "`Date`, `Temporal.Now` and the global timers",
    source: `const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms)); ${SLEEPING}`,
  },
  {
    name: "`node:timers/promises`",
    source: `import timers from "node:timers/promises"; const sleep = (ms) => timers.setTimeout(ms); ${SLEEPING}`,
  },
  {
    name: "`crypto.subtle`",
    expected: "no virtual time",
    source: `export async function observe(own) {
        const key = await crypto.subtle.importKey("raw", new Uint8Array(8), "PBKDF2", false, ["deriveBits"]);
        const [write, start] = [own.set(["beside"], 1), performance.now()];
        await crypto.subtle.deriveBits({ name: "PBKDF2", hash: "SHA-256", salt: new Uint8Array(8), iterations: 100_000 }, key, 256);
        const elapsed = performance.now() - start;
        await write;
        return ${TIME_OF_WORK};
      }`,
  },
  {
    name: "A hash of `node:crypto`, or a file, under a timeout",
    expected: "no virtual time",
    source: `import crypto, { scrypt } from "node:crypto"; import fs from "node:fs/promises";
      export async function observe(own) {
        const [write, start] = [own.set(["beside"], 1), performance.now()];
        const timer = setTimeout(() => {}, 30_000);
        await new Promise((resolve) => (process.versions.deno ? crypto.scrypt : scrypt)("secret", "salt", 32, resolve));
        await fs.readFile("all.mjs");
        const elapsed = performance.now() - start;
        clearTimeout(timer);
        await write;
        return ${TIME_OF_WORK};
      }`,
  },
  {
    name: "a worker under a timeout",
    expected: "answered",
    source: `import threads from "node:worker_threads";
      const code = "onmessage = () => { for (const end = Date.now() + 200; Date.now() < end; ); postMessage('answered'); }";
      const onNode = "const port = require('node:worker_threads').parentPort, postMessage = (it) => port.postMessage(it); port.";
      export async function observe() {
        const worker = globalThis.Worker
          ? new Worker("data:text/javascript," + code, { type: "module" })
          : new threads.Worker(onNode + code, { eval: true });
        let timer;
        const answer = new Promise((resolve) => (worker.on?.("message", resolve), (worker.onmessage = ({ data }) => resolve(data))));
        const timeout = new Promise((resolve) => (timer = setTimeout(resolve, 30_000, "timed out")));
        worker.postMessage(1);
        return await Promise.race([answer, timeout]).finally(() => (clearTimeout(timer), worker.terminate()));
      }`,
  },
  {
    name: "`fetch` under a timeout",
    expected: "the whole body",
    source: `import { slowUrl } from "./real-cluster.mjs";
      export async function observe() {
        let timer;
        const text = fetch(slowUrl).then((response) => response.text());
        const timeout = new Promise((resolve) => (timer = setTimeout(resolve, 30_000, "timed out")));
        return await Promise.race([text, timeout]).finally(() => clearTimeout(timer));
      }`,
  },
  {
    name: "`fetch` from the application's own server",
    expected: "served",
    source: `import { once } from "node:events"; import { createServer } from "node:http"; import { openKv } from "kvorum";
      const kv = await openKv();
      const server = createServer(async (_, response) => {
        await kv.set(["served"], "served");
        await new Promise((resolve) => setTimeout(resolve, 10));
        response.setHeader("connection", "close").end((await kv.get(["served"])).value);
      });
      await once(server.listen(0, "127.0.0.1"), "listening");
      export const observe = async () => await (await fetch("http://127.0.0.1:" + server.address().port)).text();`,
  },
  {
    name: "Random values",
    source: `export const observe = () =>
      "drawn " + [Math.random(), crypto.randomUUID(), crypto.getRandomValues(new Uint32Array(1))];`,
  },
  {
    name: "`Deno.env`",
    source: 'export const observe = () => (globalThis.Deno?.env?.get("NO_COLOR") === "1" ? "yes" : "missing");',
  },
  // Last, since it defines Deno in Node.
  {
    name: "kvorum/register, with the URL of a real cluster",
    expected: "not contacted",
    source: `import "kvorum/register"; import { url } from "./real-cluster.mjs";
      const kv = await Deno.openKv(url);
      export const observe = async () => (await kv.set(["a"], 1)).ok && "not contacted";`,
  },
];
