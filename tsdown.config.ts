// Builds the published package: `npm run build`. npm also runs it before packing.
import { basename, dirname, join, relative, sep } from "node:path";
import { defineConfig } from "tsdown";

const BUILT = join(import.meta.dirname, "packages", "kvorum", "dist");

const NODE20 = join(import.meta.dirname, "packages", "runtime", "src", "node20.ts");

const NODE20_REPLACEMENTS: Record<string, [string, string]> = {
  "Promise.withResolvers": [NODE20, "withResolvers"],
  "Map.groupBy": [NODE20, "groupBy"],
  "Array.fromAsync": [NODE20, "fromAsync"],
};

/** Matches references to files by relative URL: `new URL("./worker.ts", import.meta.url)`. */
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
  // The oldest supported Node: `using` is compiled to plain JavaScript, and a library provides its run-time support.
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
    // Named after their source package, for readable stack traces.
    chunkFileNames: ({ name, moduleIds }) => `${name === "src" ? packageOf(moduleIds.at(-1)) : name}-[hash].js`,
  },
  plugins: [
    {
      name: "files-named-by-place",
      /** A program that is started by path gets its own output file; other paths are resolved relative to the built files. */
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
