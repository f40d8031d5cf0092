import { expect, test } from "vitest";
import { callSiteOf } from "./call-site.ts";

const framesOf = (...frames: readonly string[]) => siteOf(...frames).frames;

function siteOf(...frames: readonly string[]) {
  const stack = ["Error", ...frames.map((frame) => `    at ${frame}`)].join("\n");
  return callSiteOf(stack, { isOwn: (path) => path.startsWith("/kvorum/"), workingDirectory: "/app" });
}

test("callSiteOf: the first two lines outside kvorum, the runtime and dependencies", () => {
  const frames = framesOf(
    "Kv.get (file:///kvorum/sdk/src/kv.ts:101:5)",
    "Collection.find (https://jsr.io/@a/orm/1.0.0/mod.ts:3:1)",
    "find (/app/node_modules/orm/index.js:3:1)",
    "eventLoopTick (ext:core/01_core.js:1:2)",
    "process.processTicksAndRejections (node:internal/process/task_queues:105:5)",
    "file:///app/src/cart.ts:42:30",
    "Array.map (<anonymous>)",
    "showCart (file:///app/src/cart.ts:42:17)",
    "async file:///app/src/main.ts:7:1",
    "async file:///app/src/outer.ts:9:1",
  );
  expect(frames).toEqual(["src/cart.ts:42", "src/main.ts:7"]);
});

test.for([
  ["show (file:///app/cart%20page.ts:4:1)", "cart page.ts:4"],
  ["GET (file:///app/routes/(shop)/[id].tsx:4:1)", "routes/(shop)/[id].tsx:4"],
  ["Object.<anonymous> (/app/copy (2)/old.cjs:4:9)", "copy (2)/old.cjs:4"],
  ["async /app/copy (2)/a:1.js:4:9", "copy (2)/a:1.js:4"],
  ["file:///app/100%/größe.ts:4:1", "100%/größe.ts:4"],
  ["file:///app/..hidden.ts?t=17:4:1", "..hidden.ts:4"],
  ["run (file:///elsewhere/worker.ts:4:2)", "/elsewhere/worker.ts:4"],
  ["poll (https://jsr.io/@a/jobs/1.0.0/mod.ts:4:1)", "https://jsr.io/@a/jobs/1.0.0/mod.ts:4"],
] as const)("callSiteOf: %s is %s", ([frame, expected], { skip }) => {
  skip(process.platform === "win32" && frame.includes("file:"), "a file URL of Windows needs a drive");
  expect(framesOf(frame)).toEqual([expected]);
});

test("callSiteOf: a stack of the runtime alone has none", () => {
  expect(framesOf("new Promise (<anonymous>)", "node:internal/main/run_main_module:33:47")).toEqual([]);
});

test.each([
  ["async Collection.find (https://jsr.io/@olli/kvdex/3.1.4/src/collection.ts:3:1)", { name: "kvdex", method: "find" }],
  ["get (/app/node_modules/.pnpm/a@1/node_modules/@b/orm/index.js:3:1)", { name: "orm", method: "get" }],
  ["/home/ada/.cache/deno/npm/registry.npmjs.org/orm/1.0.0/index.js:3:1", { name: "orm", method: "" }],
  ["/deno-dir/npm/localhost_4873/@b/orm/1.0.0-rc.1/index.js:3:1", { name: "orm", method: "" }],
  ["/app/npm/src/db.js:3:1", undefined],
  ["load (/app/db.js:3:1)", undefined],
])("callSiteOf: the library of %s", (frame, library) => {
  expect(siteOf(frame, "/app/main.js:1:1", "/app/node_modules/hono/a.js:1:1").library).toEqual(library);
});
