// Builds the page as a static directory that works under any path: index.html is the playground, live.html the live
// console.
import { join } from "node:path";
import { defineConfig } from "vite";

const STAND_INS = join(import.meta.dirname, "src", "playground", "node");

/** This repository's modules have no side effects, so unused ones can be dropped together with their dependencies. */
const treeshake = {
  moduleSideEffects: (id: string) => !/\/packages\/(?!tools\/console\/)[^/]+\/[^/]+\/src\//u.test(id),
};

/** hdr-histogram-js looks for zlib with eval, and falls back without it. */
const checks = { eval: false };

export default defineConfig({
  root: import.meta.dirname,
  base: "./",
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  resolve: {
    // Shims for the Node modules that a cluster needs.
    alias: [
      { find: "node:process", replacement: join(STAND_INS, "process.ts") },
      { find: "node:timers/promises", replacement: join(STAND_INS, "timers-promises.ts") },
      { find: "node:util/types", replacement: join(STAND_INS, "util-types.ts") },
      { find: /^\.\/observers\/call-site\.ts$/u, replacement: join(STAND_INS, "call-site.ts") },
    ],
  },
  build: {
    outDir: "dist",
    emptyOutDir: true,
    modulePreload: false,
    rolldownOptions: {
      input: [join(import.meta.dirname, "index.html"), join(import.meta.dirname, "live.html")],
      treeshake,
      checks,
    },
  },
  worker: { format: "es", rolldownOptions: { treeshake, checks } },
});
