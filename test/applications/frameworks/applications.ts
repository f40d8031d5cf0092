// One small application per framework. Each serves /loop, /stream and /clean, and the racy /vote with its corrected twin /tally,
// from the same module, and the routes of `trade`.
// Those with a browser client also serve a page that says "first edition".

export interface Application {
  readonly name: string;
  readonly dependencies: Readonly<Record<string, string>>;
  /** PORT and API_PORT stand for free ports, also in the files. */
  readonly command: string;
  readonly files: Readonly<Record<string, string>>;
  /** The file of the page. */
  readonly page?: string;
  /** Whether the default CI run includes it. */
  readonly isSample?: true;
}

/** Its types make the compiled lines differ from these. */
export const SHOP = `interface Store {
  get(key: (string | number)[]): Promise<{ value: unknown }>;
  getMany(keys: (string | number)[][]): Promise<{ value: unknown }[]>;
  set(key: string[], value: unknown): Promise<unknown>;
  atomic(): any;
}

type Page = string | ReadableStream<Uint8Array>;

export async function render(kv: Store, path: string, body = ""): Promise<Page> {
  if (body !== "") {
    const { option } = JSON.parse(body);
    if (option !== "tea") return await trade(kv, path.slice(path.lastIndexOf("/") + 1), option);
    const votes = path.endsWith("/vote") ? await vote(kv, option) : await tally(kv, option);
    return "<p>" + votes + " votes, receipt " + crypto.randomUUID() + " of " + new Date().toISOString();
  }
  if (path.endsWith("/stream")) {
    await kv.get(["session"]);
    return stream(kv);
  }
  return path.endsWith("/loop") ? await loop(kv) : JSON.stringify((await kv.getMany([["book", 1], ["book", 2]])).length);
}

export async function respond(kv: Store, request: Request): Promise<Response> {
  return new Response(await render(kv, request.url, await request.text()), { headers: { "content-type": "text/html" } });
}

async function vote(kv: Store, option: string): Promise<number> {
  const votes = Number((await kv.get(["votes", option])).value) + 1;
  await kv.set(["votes", option], votes);
  return votes;
}

async function tally(kv: Store, option: string): Promise<number> {
  const entry = await kv.get(["tally", option]);
  const { ok } = await kv.atomic().check(entry).set(["tally", option], Number(entry.value) + 1).commit();
  return ok ? Number(entry.value) + 1 : await tally(kv, option);
}

async function trade(kv: Store, action: string, option: string): Promise<string> {
  if (action === "restock") await kv.atomic().set(["stock"], 1).set(["seats"], 1).commit();
  if (action === "login") await kv.set(["session", option], true);
  if (action === "price") await kv.set(["catalogue"], option);
  if (action === "catalogue") return "costs " + (await kv.get(["catalogue"])).value;
  if (action === "comment") {
    if ((await kv.get(["session", option])).value === null) return "sign in first";
    await kv.atomic().sum(["comments"], BigInt(1)).commit();
  }
  if (action === "buy") {
    if ((await kv.get(["stock"])).value !== 1) return "sold out";
    await kv.atomic().set(["stock"], 0).set(["sold", option], true).commit();
  }
  if (action === "book") {
    const seats = await kv.get(["seats"]);
    if (seats.value !== 1) return "sold out";
    if (!(await kv.atomic().check(seats).set(["seats"], 0).set(["booked", option], true).commit()).ok) return await trade(kv, action, option);
  }
  return "done";
}

async function loop(kv: Store): Promise<string> {
  const books: unknown[] = [];
  for (const id of [1, 2, 3, 4]) {
    books.push((await kv.get(["book", id])).value);
  }
  return JSON.stringify(books);
}

function stream(kv: Store): Page {
  let row = 0;
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    const { value } = await kv.get(["order", ++row]);
    controller.enqueue(new TextEncoder().encode("<p>" + value));
    if (row === 5) controller.close();
  };
  return new ReadableStream({ pull }, { highWaterMark: 0 });
}
`;

const DENO_KV = 'const kv = await Deno.openKv(":memory:");';
const NODE_KV = 'import { openKv } from "@deno/kv";\nconst kv = await openKv(":memory:");';
const KV_PACKAGE = { "@deno/kv": "0.14.0" };
const VITE = { vite: "8.4.4" };

export const APPLICATIONS: readonly Application[] = [
  {
    name: "Hono",
    isSample: true,
    dependencies: { hono: "5.0.6" },
    command: "deno run -A main.ts",
    files: {
      "main.ts": `import { Hono } from "hono";
        import { respond } from "./shop.ts";
        ${DENO_KV}
        Deno.serve({ hostname: "127.0.0.1", port: PORT }, new Hono().all("/:page", (c) => respond(kv, c.req.raw)).fetch);`,
    },
  },
  {
    name: "Oak",
    dependencies: { "@oakserver/oak": "14.1.0" },
    command: "deno run -A main.ts",
    files: {
      "main.ts": `import { Application, Router } from "@oakserver/oak";
        import { render } from "./shop.ts";
        ${DENO_KV}
        const router = new Router().all("/:page", async ({ request, response }) => {
          response.body = await render(kv, request.url.pathname, request.hasBody ? await request.body.text() : "");
        });
        await new Application().use(router.routes()).listen({ hostname: "127.0.0.1", port: PORT });`,
    },
  },
  {
    name: "Express",
    dependencies: { express: "5.3.0", ...KV_PACKAGE },
    command: "node main.ts",
    files: {
      "main.ts": `import { Readable } from "node:stream";
        import express from "express";
        import { render } from "./shop.ts";
        ${NODE_KV}
        express().use(express.text({ type: "*/*" })).all("/:page", async (request, response) => {
          const page = await render(kv, request.path, request.body);
          typeof page === "string" ? response.send(page) : Readable.fromWeb(page).pipe(response);
        }).listen(PORT, "127.0.0.1");`,
    },
  },
  {
    name: "deno serve",
    dependencies: {},
    command: "deno serve --host 127.0.0.1 --port PORT main.ts",
    files: {
      "main.ts": `import { respond } from "./shop.ts";
        ${DENO_KV}
        export default { fetch: (request: Request) => respond(kv, request) };`,
    },
  },
  {
    name: "Vite with a separate API",
    dependencies: VITE,
    command: "deno task dev",
    page: "index.html",
    files: {
      "deno.json": JSON.stringify({
        unstable: ["kv"],
        tasks: {
          api: "deno run --allow-net=127.0.0.1:API_PORT api.ts",
          web: "vite",
          dev: { dependencies: ["api", "web"] },
        },
      }),
      "vite.config.js": `const proxy = { "^/(loop|stream|clean|vote|tally|restock|login|price|catalogue|comment|buy|book)": "http://127.0.0.1:API_PORT" };
        export default { server: { host: "127.0.0.1", port: PORT, proxy } };`,
      "index.html": "<p>first edition</p>",
      "api.ts": `import { respond } from "./shop.ts";
        ${DENO_KV}
        Deno.serve({ hostname: "127.0.0.1", port: API_PORT }, (request) => respond(kv, request));`,
    },
  },
  {
    name: "SvelteKit",
    dependencies: { "@sveltejs/kit": "3.5.3", "@sveltejs/vite-plugin-svelte": "7.4.0", svelte: "5.63.0", ...VITE },
    command: "deno run -A npm:vite dev --host 127.0.0.1 --port PORT",
    page: "src/routes/+page.svelte",
    files: {
      "vite.config.js": `import { sveltekit } from "@sveltejs/kit/vite";
        export default { plugins: [sveltekit()], server: { fs: { allow: ["."] } } };`,
      "src/app.html": "<html><head>%sveltekit.head%</head><body><div>%sveltekit.body%</div></body></html>",
      "src/routes/+page.svelte": "<p>first edition</p>",
      "src/routes/[page]/+server.ts": `import { respond } from "../../../shop.ts";
        ${DENO_KV}
        export const GET = ({ request }) => respond(kv, request);
        export const POST = GET;`,
    },
  },
  {
    name: "Astro",
    dependencies: { astro: "7.5.3", ...KV_PACKAGE },
    command: "npx astro dev --host 127.0.0.1 --port PORT",
    page: "src/pages/index.astro",
    files: {
      "astro.config.js": 'export default { output: "server", devToolbar: { enabled: false } };',
      "src/pages/index.astro": "<html><head></head><body><p>first edition</p></body></html>",
      "src/pages/[page].ts": `import { respond } from "../../shop.ts";
        ${NODE_KV}
        export const GET = ({ request }) => respond(kv, request);
        export const POST = GET;`,
    },
  },
  {
    name: "Next",
    dependencies: { next: "16.5.3", react: "19.3.1", "react-dom": "19.3.1", ...KV_PACKAGE },
    command: "npx next dev --hostname 127.0.0.1 --port PORT",
    page: "app/page.js",
    files: {
      "next.config.js": 'export default { serverExternalPackages: ["@deno/kv"] };',
      "app/layout.js": "export default function Layout({ children }) { return <html><body>{children}</body></html>; }",
      "app/page.js": "export default function Page() { return <p>first edition</p>; }",
      "app/[page]/route.js": `import { respond } from "../../shop.ts";
        ${NODE_KV}
        export const GET = (request) => respond(kv, request);
        export const POST = GET;`,
    },
  },
  {
    name: "Nitro",
    dependencies: { nitropack: "2.14.0", ...KV_PACKAGE },
    command: "npx nitro dev --host 127.0.0.1 --port PORT",
    files: {
      "nitro.config.js": 'export default { compatibilityDate: "2026-01-01" };',
      "routes/[page].ts": `import { openKv } from "@deno/kv";
        import { render } from "../shop.ts";
        const opened = openKv(":memory:");
        export default defineEventHandler(async (event) => await render(await opened, event.path, event.method === "POST" ? await readRawBody(event) : ""));`,
    },
  },
];
