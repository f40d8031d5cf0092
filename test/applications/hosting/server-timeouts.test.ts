// The timeouts of a node:http server fire for app.fetch, on the script's clock.
import { expect, test } from "vitest";
import { DENO, run, script } from "./run-script.ts";

const APP = `import { createServer } from "node:http";
  const kv = await Deno.openKv();
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const handle = async (request, response) => {
    const giveUp = () => response.writeHead(503).end();
    const [, how] = request.url.split("/");
    if (how === "response") response.setTimeout(100, giveUp);
    if (how === "request") request.setTimeout(100, giveUp);
    if (how === "socket" || how === "trickle") request.socket.setTimeout(100);
    if (how === "cleared") response.setTimeout(100, giveUp).setTimeout(0);
    let body = "";
    request.on("data", (chunk) => { body += chunk; });
    await new Promise((resolve) => request.on("end", resolve));
    for (let i = 0; i < 5; i++) {
      await sleep(60);
      if (how === "trickle") response.write(".");
    }
    if (!response.writableEnded) response.end(body);
  };
  const listen = (port, options = {}) => createServer(options, handle).listen(port, "127.0.0.1");
  listen(1, { keepAliveTimeout: 1 });
  listen(2).setTimeout(200);
  listen(3).setTimeout(200, (socket) => socket.end("HTTP/1.1 504 Late\\r\\nContent-Length: 0\\r\\n\\r\\n"));
  listen(4, { headersTimeout: 200, requestTimeout: 1_000, connectionsCheckingInterval: 10 });`;

/** `upload(...pausesMs)` sends a letter after each pause. */
const UPLOAD = `const upload = (...pausesMs) => ({ method: "POST", duplex: "half", body: new ReadableStream({ async pull(controller) {
    const pauseMs = pausesMs.shift();
    if (pauseMs === undefined) return controller.close();
    if (pauseMs < 0) throw new Error("no more data");
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    controller.enqueue(new TextEncoder().encode("a"));
  } }, { highWaterMark: 0 }) });`;

test.for([
  ["Node", {}],
  ["Deno", DENO],
] as const)("on %s, a server's timeouts fire when they would over a network", async ([, manifest]) => {
  const { problems, exitCode } = await run({
    ...manifest,
    "app.ts": APP,
    "load.ts": script(
      'expectations: [{ metric: "operations.failed", equals: 5 }]',
      `async ({ app, measure }) => {
        ${UPLOAD}
        for (const [url, options, expected, expectedMs] of [
          [":1/response", {}, "503 ", 100],
          [":1/request", upload(10, 500), "503 ", 110],
          [":1/socket", {}, "broken", 100],
          [":1/trickle", {}, "200 .....", 300],
          [":1/cleared", {}, "200 ", 300],
          [":1/", { headers: { connection: "keep-alive" } }, "200 ", 300],
          [":2/", {}, "broken", 200],
          [":2/trickle", upload(50, 50, 50, 50, 50), "200 .....aaaaa", 550],
          [":3/", {}, "504 ", 200],
          [":4/", upload(500), "408 ", 200],
          [":4/", upload(10, 2_000), "408 ", 1_000],
          [":4/", upload(10, 900), "200 aa", 1_210],
        ]) {
          const startMs = Date.now();
          const found = await measure("us-east4", "transaction", () =>
            app.fetch("http://app" + url, options).then(async (it) => it.status + " " + await it.text(), () => "broken"));
          const lateMs = Date.now() - startMs - expectedMs;
          assert.ok(found === expected && lateMs >= -1 && lateMs <= 11, [url, found, lateMs].join());
        }
      }`,
    ),
  });
  expect(exitCode, problems.join("\n")).toBe(0);
});

test("a streamed body follows a redirect, tells a retry, and fails its request if it breaks", async () => {
  const { report } = await run({
    "app.ts": `const kv = await Deno.openKv();
      export default { async fetch(request) {
        if (request.url.endsWith("/old")) {
          await request.body.cancel();
          return new Response(null, { status: 307, headers: { location: "/" } });
        }
        const text = await request.text();
        await kv.get(["a"], { consistency: "strong" });
        return new Response(text, { status: Number(new Headers(request.headers).get("status") ?? 200) });
      } };`,
    "load.ts": `${UPLOAD} ${script(`workloads: [
        work("moved", async (_, { app }) => assert.equal(await (await app.fetch("/old", upload(5, 5))).text(), "aa")),
        ...[["same", 5], ["other", 5, 5]].map(([name, ...pausesMs]) => work(name, async (_, { app }) => {
          await app.fetch("/", { ...upload(5), headers: { status: 500 } });
          await app.fetch("/", upload(...pausesMs));
        })),
        work("broken", (_, { app }) => app.fetch("/", upload(5, -1)))]`)}`,
  });
  expect(report.functions?.map(({ failed }) => failed)).toEqual([0, 0, 4, 4]);
  expect(report.functions?.[3]?.exceptions[0]?.text).toContain("no more data");
});
