// The matrix of script forms and application forms that decide whether an `import.meta.main` block runs.
import { DENO, run, script } from "./run-script.ts";

/** `failed`: the run did not exit with 0. */
export type Outcome = "ran" | "skipped" | "failed";

export interface Cell {
  readonly name: string;
  readonly files: (settings?: string) => Record<string, string>;
}

const SERVE = 'Deno.serve({ hostname: "127.0.0.1" }, app.fetch);';
const APP = "const app = { fetch: handle };";

/** What the module has beside `handle` and `add`, and how it starts its server. */
const MODULES = {
  "private object": { code: APP, serve: SERVE },
  "named export": { code: `export ${APP}`, serve: SERVE },
  "default export": { code: `${APP} export default app;`, serve: SERVE },
  "exported fetch": { code: `${APP} export { handle as fetch };`, serve: SERVE },
  factory: {
    code: "export const create = () => ({ fetch: handle });",
    serve: 'Deno.serve({ hostname: "127.0.0.1" }, handle);',
  },
  "Node server": {
    code: `import { createServer } from "node:http";
      const app = createServer((_, response) => add().then(() => response.end())); export default app;`,
    serve: 'app.listen(8000, "127.0.0.1");',
  },
  "top-level server": { code: `${APP} ${SERVE}`, serve: "" },
  "late server": { code: `${APP} kv.get(["config"]).then(() => { ${SERVE} });`, serve: "" },
  "one-time setup": {
    code: `${APP} if ((await kv.get(["admin"])).value) throw new Error("admin exists"); await kv.set(["admin"], true);`,
    serve: SERVE,
  },
  "exported client": { code: `${APP} export const store = { fetch: add };`, serve: SERVE },
};

const BLOCKS = {
  server: (serve: string) => serve,
  "listener and server": (serve: string) => `kv.listenQueue(() => {}); ${serve}`,
  seed: () => 'await kv.set(["seed"], true);',
  "server and exit": (serve: string) => `${serve} Deno.exit(1);`,
  exit: () => "Deno.exit(1);",
  none: () => undefined,
};

const IMPORT = 'await import("./app.ts")';
const LOADERS = {
  module: '() => import("./app.ts")',
  "module in app": `async () => { const app = ${IMPORT}; return app; }`,
  "module in main": `async () => { const main = ${IMPORT}; return main; }`,
  "wrapped module": `async () => ({ main: ${IMPORT} })`,
  "two modules": `async () => ({ ...(await import("./helper.ts")), main: ${IMPORT} })`,
  "helper's import": "() => helper.load()",
  "handler as fetch": `async () => ({ fetch: (${IMPORT}).handle })`,
  "its default": `async () => (${IMPORT}).default`,
  "its app": `async () => (${IMPORT}).app`,
  "destructured app": `async () => { const { app } = ${IMPORT}; return app; }`,
  "created app": `async () => (${IMPORT}).create()`,
};

const REQUEST = 'new Request("http://app/")';
const CALLS = {
  "app.fetch": `(_, { app }) => app.fetch(${REQUEST})`,
  "app.default.fetch": `(_, { app }) => app.default.fetch(${REQUEST})`,
  destructured: `(_, { app: { fetch } }) => fetch(${REQUEST})`,
  aliased: `(_, { app: site }) => site.fetch(${REQUEST})`,
  "aliased default": `(_, { app: site }) => site.default.fetch(${REQUEST})`,
  "helper module": "(_, { app }) => client.send(app)",
  "computed name": `(_, { app }) => app["FETCH".toLowerCase()](${REQUEST})`,
  "app.handle": `(_, { app }) => app.handle(${REQUEST})`,
  "store.fetch": "(_, { app: { store } }) => store.fetch()",
  "app.add": "(_, { app }) => app.add()",
};

type Form = readonly [keyof typeof LOADERS, keyof typeof CALLS, keyof typeof MODULES];

const USUAL_BLOCKS = ["server", "listener and server", "seed", "exit", "none"] as const;

/** Each is run with every usual block. */
const USUAL_FORMS: readonly Form[] = [
  ["module", "app.fetch", "private object"],
  ["module", "app.fetch", "default export"],
  ["module", "app.fetch", "top-level server"],
  ["module", "app.default.fetch", "default export"],
  ["module", "app.add", "private object"],
  ["module in app", "app.fetch", "private object"],
  ["handler as fetch", "app.fetch", "private object"],
  ["its default", "app.fetch", "default export"],
];

/** Each is run with a block that it may need, and with one that it cannot survive. */
const OTHER_FORMS: readonly Form[] = [
  ["module", "app.fetch", "exported fetch"],
  ["module", "app.fetch", "Node server"],
  ["module", "destructured", "private object"],
  ["module", "aliased", "private object"],
  ["module", "aliased default", "default export"],
  ["module", "helper module", "private object"],
  ["module", "computed name", "private object"],
  ["module", "app.handle", "private object"],
  ["module in app", "app.fetch", "named export"],
  ["module in app", "app.fetch", "default export"],
  ["module in app", "app.fetch", "late server"],
  ["module in app", "app.fetch", "one-time setup"],
  ["module in app", "store.fetch", "exported client"],
  ["module in main", "app.fetch", "private object"],
  ["wrapped module", "app.fetch", "private object"],
  ["two modules", "app.fetch", "private object"],
  ["helper's import", "app.fetch", "private object"],
  ["its default", "app.fetch", "Node server"],
  ["its app", "app.fetch", "named export"],
  ["destructured app", "app.fetch", "named export"],
  ["created app", "app.fetch", "factory"],
];

export const CELLS: readonly Cell[] = [
  ...USUAL_FORMS.flatMap((form) => USUAL_BLOCKS.map((block) => cellOf(form, block))),
  ...OTHER_FORMS.flatMap((form) => [cellOf(form, "listener and server"), cellOf(form, "exit")]),
  cellOf(["destructured app", "app.fetch", "named export"], "server and exit"),
  cellOf(["module in app", "app.fetch", "default export"], "server and exit"),
];

/** The module prints what it does, so the outcome does not depend on what kvorum reports. */
export async function runCell({ files }: Cell, settings?: string) {
  const { exitCode, stderr, report } = await run(files(settings));
  const count = (line: string): number => stderr.split("\n").filter((it) => it === line).length;
  const outcome: Outcome = exitCode !== 0 ? "failed" : count("block ran") > 0 ? "ran" : "skipped";
  return { outcome, blocks: count("block ran"), starts: count("module ran"), text: JSON.stringify(report) + stderr };
}

function cellOf([loader, call, module]: Form, blockName: keyof typeof BLOCKS): Cell {
  const { code, serve } = MODULES[module];
  const block = BLOCKS[blockName](serve);
  const imports = [
    loader === "helper's import" ? 'import * as helper from "./helper.ts";' : "",
    call === "helper module" ? 'import * as client from "./client.ts";' : "",
  ].join("");
  return {
    name: [loader, call, module, blockName].join(" | "),
    files: (settings = "") => ({
      ...DENO,
      "app.ts": `const kv = await Deno.openKv();
        console.error("module ran");
        export const add = () => kv.enqueue("mail");
        export const handle = async () => Response.json(await add());
        ${code}
        ${block === undefined ? "" : `if (import.meta.main) { console.error("block ran"); ${block} }`}`,
      "helper.ts": 'export const load = () => import("./app.ts");',
      "client.ts": `export const send = (site) => site.fetch(${REQUEST});`,
      "load.ts":
        imports + script(`application: ${LOADERS[loader]}, workloads: [work("call", ${CALLS[call]})], ${settings}`),
    }),
  };
}
