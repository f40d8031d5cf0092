import { expect, test } from "vitest";
import { callsAppFetch, providesFetch } from "./fetch-usage.ts";

const HONO = "const app = new Hono(); export default app; if (import.meta.main) Deno.serve(app.fetch);";
const NAMED = "export const api = new Hono(), db = {}; if (import.meta.main) Deno.serve(api.fetch);";
const PRIVATE = "const app = new Hono(); if (import.meta.main) Deno.serve(app.fetch);";
const EXPRESS = "const app = express(); export default app; if (import.meta.main) app.listen(80); // app.fetch";
const OBJECT = "export default { fetch: handle }; if (import.meta.main) Deno.serve(handle);";
const FUNCTION = "export async function fetch() {} if (import.meta.main) Deno.serve(fetch);";

test.for([
  ['async () => ({ fetch: (await import("./a.ts")).handle })', "", true],
  ['async () => { const { fetch } = await import("./a.ts"); return { fetch }; }', "", true],
  ['async () => { const a = await import("./a.ts"); return { async fetch(it) { return a.handle(it); } }; }', "", true],
  ['async () => (await import("./a.ts")).default', HONO, true],
  ['async () => (await import("./a.ts")).default', OBJECT, true],
  ['async () => (await import("./a.ts")).site', "export const site: Site = { async fetch(request) {} };", true],
  ['() => import("./a.ts").then((it) => it.api)', NAMED, true],
  ['() => import("./a.ts").then(({ api }) => api)', NAMED, true],
  ['async () => { const { default: site } = await import("./a.ts"); return site; }', HONO, true],
  ['() => import("./a.ts")', FUNCTION, true],
  ['() => import("./a.ts")', "export { handle as fetch };", true],
  ['async () => ({ ...(await import("./a.ts")) })', FUNCTION, true],
  ['async () => { const a = await import("./a.ts"); a.open(); return({ fetch: a.handle }); }', "", true],
  [
    'async () => { const a = await import("./a.ts"); return { fetch: a.handle, load: () => import("./b.ts") }; }',
    "",
    true,
  ],
  ['async () => { const options = { fetch: mock }\n return import("./a.ts") }', HONO, false],
  ['async () => { const a = await import("./a.ts"); await a.configure({ fetch: mock }); return a; }', HONO, false],
  ['async () => { Object.assign(globalThis, { fetch }); await import("./a.ts"); }', HONO, false],
  ['async () => { const app = await import("./a.ts"); return app; }', PRIVATE, false],
  ['async () => {\n const app = await import("./a.ts")\n await app.open()\n return app\n}', PRIVATE, false],
  ['async () => { const app = await import("./a.ts"); return app; }', HONO, true],
  ['async () => { const { api } = await import("./a.ts"); return api; }', NAMED, true],
  ['async () => { const api = (await import("./a.ts")).api; return api; }', NAMED, true],
  ['async () => { const api = await import("./a.ts").then((it) => it.api); return api; }', NAMED, true],
  ['() => import("./a.ts")', HONO, false],
  ['() => import("./a.ts")', OBJECT, false],
  ['async () => (await import("./a.ts")).default', EXPRESS, false],
  ['async () => (await import("./a.ts")).db', NAMED, false],
  ['async () => ({ main: await import("./a.ts") })', FUNCTION, false],
  ['async () => ({ api: (await import("./a.ts")).api })', NAMED, false],
  ['async () => { await import("./a.ts"); return (await import("./db.ts")).default; }', HONO, false],
  ['async () => { await fetch(mock); return import("./a.ts"); }', HONO, false],
] as const)("providesFetch: %s, with %s: %s", ([application, source, expected]) => {
  expect(providesFetch(application, { specifier: "./a.ts", source })).toBe(expected);
});

test.for([
  ['app.fetch("/")', true],
  ['stage.app.fetch("/")', true],
  ["(_, { app: { fetch } }) => 1", true],
  ["app.default.fetch(request)", false],
  ["globalThis.fetch(mock); fetch(mock)", false],
] as const)("callsAppFetch: %s: %s", ([script, expected]) => {
  expect(callsAppFetch(script)).toBe(expected);
});
