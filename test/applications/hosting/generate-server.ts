// Draws a small web application: its server, how it starts, how it names its store, and what its routes and its background job do.
// It says nothing about the results, which come from running the same files without kvorum.
import { createPrng } from "@kvorum/base";
import type { Runtime } from "./project.ts";

const BEHAVIORS = "succeed redirect cookie unauthorized error nothing throw stream break reject exit".split(" ");
const JOBS = ["succeed", "succeed", "succeed on a retry", "throw", "throw in a timer"];
const STORES = ["", '"./shop.db"', '":memory:"'];
const STARTS = [
  "await start();",
  "start();",
  "setTimeout(start, 50);",
  'kv.get(["settings"]).then(start);',
  "if (import.meta.main) await start();",
];

/** Both adapters use `answer(method, path, body)`, which resolves to a status, headers and chunks, or to nothing. */
const WEB_ADAPTER = `
  async function handle(request) {
    const found = await answer(request.method, new URL(request.url).pathname, await request.text());
    return found && new Response(ReadableStream.from(found.chunks), found);
  }`;
const NODE_ADAPTER = `
  import { text } from "node:stream/consumers";
  async function handle(request, response, body) {
    const found = await answer(request.method, request.url, body ?? (await text(request)));
    if (!found) return void response.destroy();
    response.writeHead(found.status, found.headers.flat());
    try {
      for await (const chunk of found.chunks) response.write(chunk);
      response.end();
    } catch {
      response.destroy();
    }
  }`;
const FOREVER = "await new Promise(() => {});";

/** Each defines `start`. With `onError`, the application answers an exception with 418. */
const SERVERS = {
  "Deno.serve": {
    runtimes: ["deno"],
    source: `${WEB_ADAPTER}
      const start = () => Deno.serve({ hostname, port, ...(onError && { onError }) }, handle).finished;`,
  },
  "two servers": {
    runtimes: ["deno"],
    source: `${WEB_ADAPTER}
      function start() {
        Deno.serve({ hostname, port }, handle);
        Deno.serve({ hostname, port: 0 }, () => new Response("metrics"));
      }`,
  },
  "default export": {
    runtimes: ["deno"],
    source: `${WEB_ADAPTER} const start = () => {}; export default { fetch: handle };`,
  },
  "a queue of requests": {
    runtimes: ["deno"],
    source: `${WEB_ADAPTER}
      async function start() {
        const serve = (queue) => void Deno.serve({ hostname, port }, (request) => new Promise((respond) => queue.enqueue({ request, respond })));
        for await (const { request, respond } of new ReadableStream({ start: serve })) respond(handle(request));
      }`,
  },
  "node:http": {
    runtimes: ["node", "deno"],
    source: `import { createServer } from "node:http"; ${NODE_ADAPTER}
      async function start() {
        createServer((request, response) => handle(request, response).catch(onError && (() => response.writeHead(418).end()))).listen(port, hostname);
        ${FOREVER}
      }`,
  },
  Hono: {
    runtimes: ["node", "deno"],
    source: `import { Hono } from "hono"; import { serve } from "@hono/node-server"; ${WEB_ADAPTER}
      const app = new Hono().all("*", (context) => handle(context.req.raw));
      if (onError) app.onError(onError);
      const start = () => (globalThis.Deno?.serve ? Deno.serve({ hostname, port }, app.fetch) : serve({ fetch: app.fetch, hostname, port }));`,
  },
  Oak: {
    runtimes: ["deno"],
    source: `import { Application } from "@oakserver/oak";
      const app = new Application();
      if (onError) app.use(({ response }, next) => next().catch(() => (response.status = 418)));
      app.use(async ({ request, response }) => {
        const found = await answer(request.method, request.url.pathname, request.method === "POST" ? await request.body.text() : "");
        if (!found) return;
        response.status = found.status;
        for (const header of found.headers) response.headers.append(...header);
        response.body = Buffer.concat(await Array.fromAsync(found.chunks));
      });
      const start = () => app.listen({ hostname, port });`,
  },
  Express: {
    runtimes: ["node", "deno"],
    source: `import express from "express"; ${NODE_ADAPTER}
      const app = express().set("env", "production").use(express.text()).use((request, response) => handle(request, response, request.body ?? ""));
      if (onError) app.use((error, request, response, next) => response.sendStatus(418));
      const start = () => app.listen(port, hostname);`,
  },
  Fastify: {
    runtimes: ["node", "deno"],
    source: `import { Readable } from "node:stream"; import fastify from "fastify";
      const app = fastify().all("*", async (request, reply) => {
        const found = await answer(request.method, request.url, request.body ?? "");
        if (!found) return;
        for (const header of found.headers) reply.header(...header);
        return reply.code(found.status).send(Readable.from(found.chunks));
      });
      if (onError) app.setErrorHandler((error, request, reply) => reply.code(418).send());
      const start = () => app.listen({ port });`,
  },
} as const satisfies Record<string, { runtimes: readonly Runtime[]; source: string }>;

export type ServerKind = keyof typeof SERVERS;

/** Those that need only the repository's own packages. */
export const INSTALLED_KINDS: readonly ServerKind[] = [
  "Deno.serve",
  "two servers",
  "default export",
  "a queue of requests",
  "node:http",
  "Hono",
];

export interface GeneratedServer {
  readonly title: string;
  readonly runtime: Runtime;
  readonly kind: ServerKind;
  /** The route at index N commits N + 1 times. The last one starts the background job. */
  readonly paths: readonly string[];
  /** Whether the script passes a URL and options to app.fetch. Otherwise it passes a lone Request. */
  readonly followsRedirects: boolean;
  readonly source: string;
}

export function generateServer(seed: number, kinds: readonly ServerKind[]): GeneratedServer {
  const random = createPrng(seed, "server");
  // The first integer() follows the parity of the seed, as the kind does, so some kinds would have only one runtime.
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random.float() * choices.length)] as T;
  const kind = kinds[seed % kinds.length] as ServerKind;
  const runtime = pick<Runtime>(SERVERS[kind].runtimes);
  const [store, start, job] = [pick(STORES), pick(STARTS), pick(JOBS)];
  const [hasErrorHandler, hasCrashHandler] = [pick([true, false]), pick([true, false])];
  // Half of the applications have only working routes, so that passing verdicts are compared too.
  const behaviors = pick([BEHAVIORS, ["succeed", "redirect", "cookie", "unauthorized", "stream"]]);
  const paths = [0, 1, 2].map((index) => `/${pick(behaviors)}/${index}`).concat("/job/3");
  const source = `import { Buffer } from "node:buffer"; import process from "node:process";
    ${runtime === "node" ? 'import { openKv } from "@deno/kv";' : "const { openKv } = Deno;"}
    const kv = await openKv(${store});
    const [hostname, port, job] = ["127.0.0.1", Number(process.env.PORT), ${JSON.stringify(job)}];
    const onError = ${hasErrorHandler} ? () => new Response("handled", { status: 418 }) : undefined;
    if (${hasCrashHandler}) for (const event of ["uncaughtException", "unhandledRejection"]) process.on(event, () => process.exit(0));
    ${ROUTES}
    ${SERVERS[kind].source}
    ${start}`;
  const handlers = `${hasErrorHandler ? ", an error handler" : ""}${hasCrashHandler ? ", a crash handler" : ""}`;
  const title = `${kind} on ${runtime}, ${start} openKv(${store}), ${paths.join(" ")}, jobs ${job}${handlers}`;
  return { title, runtime, kind, paths, followsRedirects: pick([true, false]), source };
}

const ROUTES = `
  let isTimerDue = false;
  setInterval(() => {
    if (isTimerDue) throw new Error("the timer broke");
  }, 100);
  kv.listenQueue(async (id) => {
    const isRetry = (await kv.get(["attempt", id])).value;
    await kv.set(["attempt", id], true);
    if (job === "throw" || (job === "succeed on a retry" && !isRetry)) throw new Error("the job broke");
    if (job === "throw in a timer") isTimerDue = true;
    else await kv.set(["done"], true);
  });
  async function* chunksOf(texts) {
    for (const text of texts) {
      await kv.get(["chunk"]);
      if (text === null) throw new Error("the stream broke");
      yield new TextEncoder().encode(text);
    }
  }
  const reply = (status, texts, headers = []) => ({ status, headers, chunks: chunksOf(texts) });
  async function answer(method, path, body) {
    const [, behavior, index = -1] = path.split("/");
    for (let i = 0; i <= Number(index); i++) await kv.set(["written", crypto.randomUUID()], 1);
    switch (behavior) {
      case "succeed": return reply(201, [method, " ", body], [["x-route", path]]);
      case "redirect": return reply(303, ["see other"], [["location", "/succeed"]]);
      case "cookie": return reply(200, ["set"], [["set-cookie", "a=1; Path=/"], ["set-cookie", "b=2"]]);
      case "unauthorized": return reply(401, ["log in"]);
      case "error": return reply(500, ["failed"]);
      case "nothing": return undefined;
      case "throw": throw new Error("the route broke");
      case "stream": return reply(200, ["a", "b", "c"]);
      case "break": return reply(200, ["a", "b", null]);
      case "reject": Promise.reject(new Error("the audit broke")); return reply(200, ["saved"]);
      case "exit": return process.exit(0);
      case "job":
        await kv.enqueue(crypto.randomUUID(), { backoffSchedule: [100], keysIfUndelivered: [["undelivered"]] });
        return reply(202, ["queued"]);
      case "written": return reply(200, [String((await Array.fromAsync(kv.list({ prefix: ["written"] }))).length)]);
      default: return reply(200, [(await kv.get(["done"])).value ? "done" : (await kv.get(["undelivered"])).value ? "undelivered" : "pending"]);
    }
  }`;
