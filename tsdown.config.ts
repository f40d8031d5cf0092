// How the published package is made of these sources: `npm run build`. npm itself runs it before it packs.
import { basename, dirname, join, relative, sep } from "node:path";
import { defineConfig } from "tsdown";

const BUILT = join(import.meta.dirname, "packages", "kvorum", "dist");

const NODE20 = join(import.meta.dirname, "packages", "runtime", "src", "node20.ts");

const NODE20_REPLACEMENTS: Record<string, [string, string]> = {
  "Promise.withResolvers": [NODE20, "withResolvers"],
  "Map.groupBy": [NODE20, "groupBy"],
  "Array.fromAsync": [NODE20, "fromAsync"],
};

/** What a source names by its place: `new URL("./worker.ts", import.meta.url)`. */
const FILE_URL = /new URL\("(\.[^"]+)", import\.meta\.url\)/g;
const PROGRAM = /\.(?:ts|mjs)$/;

function packageOf(source = ""): string {
  return /packages\/([^/]+)\//.exec(source)?.[1] ?? "shared";
}

const published = defineConfig({
  entry: {
    index: "packages/kvorum/src/index.ts",
    register: "packages/kvorum/src/register.ts",
    testing: "packages/kvorum/src/testing.ts",
    "testing-register": "packages/kvorum/src/testing-register.ts",
    testcontainers: "packages/kvorum/src/testcontainers.ts",
    scenario: "packages/kvorum/src/scenario.ts",
    kvorum: "packages/cli/bin/kvorum.mjs",
  },
  outDir: BUILT,
  platform: "node",
  // The oldest Node that the package runs on: `using` becomes plain JavaScript, and what it needs at run time a library's.
  target: "node20",
  inputOptions: {
    transform: {
      define: { "globalThis.kvorumNodeMajorMin": "20" },
      inject: {
        DisposableStack: ["@whatwg-node/disposablestack", "DisposableStack"],
        AsyncDisposableStack: ["@whatwg-node/disposablestack", "AsyncDisposableStack"],
        ...NODE20_REPLACEMENTS,
        // Jest's jsdom environment hides these globals.
        ReadableStream: ["node:stream/web", "ReadableStream"],
        TextDecoder: ["node:util", "TextDecoder"],
        TextEncoder: ["node:util", "TextEncoder"],
      },
    },
  },
  fixedExtension: false,
  dts: true,
  outputOptions: {
    // Named after the package that they come from, for whoever reads a stack.
    chunkFileNames: ({ name, moduleIds }) => `${name === "src" ? packageOf(moduleIds.at(-1)) : name}-[hash].js`,
  },
  plugins: [
    {
      name: "files-named-by-place",
      /** A program that is started from its file gets a file of its own; everything else is found from where the built files lie. */
      transform(code, source) {
        return code.replaceAll(FILE_URL, (_, path: string) => {
          const file = join(dirname(source), path);
          if (!PROGRAM.test(path)) {
            const seenFromThere = relative(BUILT, file).split(sep).join("/");
            return `new URL("${seenFromThere}${path.endsWith("/") ? "/" : ""}", import.meta.url)`;
          }
          const fileName = `${basename(file).replace(PROGRAM, "")}.js`;
          this.emitFile({ type: "chunk", id: file, fileName });
          return `new URL("./${fileName}", import.meta.url)`;
        });
      },
    },
  ],
});

/** The hook of `kvorum dev`, as one file without dependencies. */
const devPreload = defineConfig({
  name: "dev-preload",
  entry: { "dev-preload": "packages/hook/src/dev/preload.ts" },
  outDir: BUILT,
  platform: "node",
  format: "cjs",
  target: "node22",
  deps: { alwaysBundle: [/./], onlyBundle: false },
  dts: false,
  outputOptions: { codeSplitting: false },
});

/** The process of `kvorum races`, also one file: Deno resolves imports by the application's manifest, which lacks our libraries. */
const racesProcess = defineConfig({
  name: "races-process",
  entry: { "races-process": "packages/cli/src/races/races-process.ts" },
  outDir: BUILT,
  platform: "node",
  target: "node20",
  inputOptions: { transform: { inject: NODE20_REPLACEMENTS } },
  fixedExtension: true,
  deps: { alwaysBundle: [/./], onlyBundle: false },
  dts: false,
  outputOptions: { codeSplitting: false },
});

export default [published, devPreload, racesProcess];
