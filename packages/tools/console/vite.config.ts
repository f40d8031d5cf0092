// Builds the page as a static directory that works under any path: index.html is the playground, live.html the live
// console.
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { defineConfig, type Plugin } from "vite";
import { bundledLicenses } from "../../../tools/bundled-licenses.ts";

const STAND_INS = join(import.meta.dirname, "src", "playground", "node");

/** This repository's modules have no side effects, so unused ones can be dropped together with their dependencies. */
const treeshake = {
  moduleSideEffects: (id: string) => !/\/packages\/(?!tools\/console\/)[^/]+\/[^/]+\/src\//u.test(id),
};

/** hdr-histogram-js looks for zlib with eval, and falls back without it. */
const checks = { eval: false, bundlerTimings: false };

/** Loads only the used modules behind an index.ts. The others import gRPC and Node's modules. */
const experimental = { lazyBarrel: true };

/** Vite would only warn, and substitute a module that fails in the browser. */
const refuseNodeModules: Plugin = {
  name: "refuse-node-modules",
  apply: "build",
  enforce: "pre",
  resolveId(source, importer) {
    if (isBuiltin(source)) {
      this.error(`${importer} imports ${source}, which a browser lacks: move what the page needs to another module`);
    }
  },
};

/** Every zod type refers to its converter to JSON Schema, so none is dropped as unused. The playground converts no schema. */
const omitJsonSchema: Plugin = {
  name: "omit-json-schema",
  transform: {
    filter: { id: /\/zod\/v4\/classic\/schemas\.js$/u },
    handler: (code) => ({ code: code.replace(/inst\._zod\.processJSONSchema = .*;$/gmu, ""), map: null }),
  },
};

export default defineConfig({
  root: import.meta.dirname,
  base: "./",
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  plugins: [refuseNodeModules, bundledLicenses],
  resolve: {
    // Shims for the modules that a cluster needs in Node.
    alias: [
      { find: "node:process", replacement: join(STAND_INS, "process.ts") },
      { find: "pako", replacement: join(STAND_INS, "pako.ts") },
      { find: "./PackedHistogram", replacement: join(STAND_INS, "packed-histogram.ts") },
      { find: "../core/to-json-schema.js", replacement: join(STAND_INS, "to-json-schema.ts") },
      { find: /^\.\/waits\.ts$/u, replacement: join(STAND_INS, "waits.ts") },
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
      experimental,
    },
  },
  worker: {
    format: "es",
    plugins: () => [refuseNodeModules, omitJsonSchema, bundledLicenses],
    rolldownOptions: { treeshake, checks, experimental },
  },
});
