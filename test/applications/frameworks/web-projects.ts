// The modules of examples/web in each framework, set up as docs/guides/web-applications.md says.

export interface WebProject {
  readonly name: string;
  readonly dependencies: readonly string[];
  /** The example's modules are in shop/. */
  readonly files: Readonly<Record<string, string>>;
  /** PORT stands for a free port. */
  readonly dev: string;
  readonly build: string;
  /** The directory that is copied to the host, and the server's file in it. */
  readonly output: string;
  readonly entry: string;
  /** A bundle has no node_modules, so the host needs lmdb for a store on disk. */
  readonly needsLmdb?: true;
  /** It is built with @kvorum/sdk, which has no embedded store. */
  readonly isClientAlone?: true;
  /** Whether the default CI run includes it. */
  readonly isSample?: true;
}

const ESBUILD = "npx esbuild shop/server.ts --bundle --platform=node --format=esm --outfile=out/server.mjs";

const HONO: WebProject = {
  name: "Hono with esbuild",
  dependencies: ["hono@5.0.6", "@hono/node-server@2.2.0", "esbuild@0.28.2"],
  files: {},
  dev: "node --watch shop/server.ts",
  build: ESBUILD,
  output: "out",
  entry: "server.mjs",
};

export const WEB_PROJECTS: readonly WebProject[] = [
  { ...HONO, needsLmdb: true, isSample: true },
  {
    ...HONO,
    name: "Hono with esbuild and the client alone",
    build: `${ESBUILD} --alias:kvorum=@kvorum/sdk`,
    isClientAlone: true,
  },
  {
    name: "Next.js",
    dependencies: [
      "next@16.5.3",
      "react@19.3.1",
      "react-dom@19.3.1",
      "typescript@6",
      "@types/node@26",
      "@types/react@19",
    ],
    files: {
      "next.config.js": 'export default { output: "standalone", serverExternalPackages: ["kvorum"] };',
      "tsconfig.json": JSON.stringify({
        compilerOptions: { strict: true, target: "es2022", allowImportingTsExtensions: true },
        exclude: ["node_modules", "shop/server.ts"],
      }),
      "app/orders/route.js": 'export { showOrder as GET, placeOrder as POST } from "../../shop/orders.ts";',
      "app/events/route.js": 'export { watchOrder as GET } from "../../shop/orders.ts";',
      "instrumentation.js": `export async function register() {
          if (process.env.NEXT_RUNTIME === "nodejs") await import("./start.js");
        }`,
      "start.js": `import { closeKv, stopping } from "./shop/kv.ts";
        import { startWorker } from "./shop/worker.ts";
        void startWorker();
        process.once("SIGTERM", async () => {
          stopping.abort();
          await closeKv().catch(console.error);
          process.exit();
        });`,
    },
    dev: "npx next dev --hostname 127.0.0.1 --port PORT",
    build: "npx next build",
    output: ".next/standalone",
    entry: "server.js",
  },
  {
    name: "Nuxt",
    dependencies: ["nuxt@4.7.1"],
    files: {
      "nuxt.config.js": `export default {
          compatibilityDate: "2026-01-01",
          devtools: { enabled: false },
          nitro: { esbuild: { options: { target: "es2022" } } },
        };`,
      "app/app.vue": "<template><p>shop</p></template>",
      "server/routes/orders.js": `import { placeOrder, showOrder } from "../../shop/orders.ts";
        export default fromWebHandler((request) => (request.method === "POST" ? placeOrder : showOrder)(request));`,
      "server/routes/events.js": `import { watchOrder } from "../../shop/orders.ts";
        export default fromWebHandler(watchOrder);`,
      "server/plugins/shop.js": `import { closeKv, stopping } from "../../shop/kv.ts";
        import { startWorker } from "../../shop/worker.ts";
        export default defineNitroPlugin((nitro) => {
          void startWorker();
          process.once("SIGTERM", () => stopping.abort());
          nitro.hooks.hook("close", closeKv);
        });`,
    },
    dev: "npx nuxt dev --host 127.0.0.1 --port PORT",
    build: "npx nuxt build",
    output: ".output",
    entry: "server/index.mjs",
  },
  {
    name: "SvelteKit",
    dependencies: [
      "@sveltejs/kit@3.5.3",
      "@sveltejs/adapter-node@6.0.6",
      "@sveltejs/vite-plugin-svelte@7.4.0",
      "svelte@5.63.0",
      "vite@8.4.4",
    ],
    files: {
      "vite.config.js": `import adapter from "@sveltejs/adapter-node";
        import { sveltekit } from "@sveltejs/kit/vite";
        export default { plugins: [sveltekit({ adapter: adapter() })] };`,
      "src/app.html": "<html><head>%sveltekit.head%</head><body><div>%sveltekit.body%</div></body></html>",
      "src/routes/orders/+server.js": `import { placeOrder, showOrder } from "../../../shop/orders.ts";
        export const GET = ({ request }) => showOrder(request);
        export const POST = ({ request }) => placeOrder(request);`,
      "src/routes/events/+server.js": `import { watchOrder } from "../../../shop/orders.ts";
        export const GET = ({ request }) => watchOrder(request);`,
      "src/hooks.server.js": `import { building } from "$app/env";
        import { closeKv, stopping } from "../shop/kv.ts";
        import { startWorker } from "../shop/worker.ts";
        export function init() {
          if (building) return;
          void startWorker();
          process.once("SIGTERM", () => stopping.abort());
          process.once("sveltekit:shutdown", closeKv);
        }`,
    },
    // The previous server was killed, and Vite takes its lock for held until the process has been reaped.
    dev: "npx vite dev --host 127.0.0.1 --port PORT --bypass-lock",
    build: "npx vite build",
    output: "build",
    entry: "index.js",
    needsLmdb: true,
  },
];
