// Builds the published package: `npm run build`. npm also runs it before packing.
import { basename, dirname, join, relative, sep } from "node:path";
import { defineConfig, type Rolldown } from "tsdown";

const BUILT = join(import.meta.dirname, "packages", "kvorum", "dist");

const NODE_PROGRAM = join(import.meta.dirname, "packages", "node", "bin", "kvorum-node.mjs");

const NODE20 = join(import.meta.dirname, "packages", "server", "runtime", "src", "node20.ts");

const NODE20_REPLACEMENTS: Record<string, [string, string]> = {
  "Promise.withResolvers": [NODE20, "withResolvers"],
  "Map.groupBy": [NODE20, "groupBy"],
  "Array.fromAsync": [NODE20, "fromAsync"],
};

const NODE20_TRANSFORM: Rolldown.InputOptions["transform"] = {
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
};

/** Matches references to files by relative URL: `new URL("./worker.ts", import.meta.url)`. */
const FILE_URL = /new URL\("(\.[^"]+)", import\.meta\.url\)/g;
const PROGRAM = /\.(?:ts|mjs)$/;
/** Captures the name of a library and the path of a file in it. */
const LIBRARY_FILE = /.*node_modules[\\/]((?:@[^/]+\/)?[^/]+)\/?(.*)/;

function packageOf(source = ""): string {
  return /packages\/(?:[^/]+\/)?([^/]+)\/src\//.exec(source)?.[1] ?? "shared";
}

/** A program that is started by path gets its own output file; other paths are resolved relative to the built files. */
const filesNamedByPlace: Rolldown.Plugin = {
  name: "files-named-by-place",
  transform(code, source) {
    if (LIBRARY_FILE.test(source)) {
      return null;
    }
    return code.replaceAll(FILE_URL, (_, path: string) => {
      const file = join(dirname(source), path);
      if (!PROGRAM.test(path)) {
        const seenFromThere = relative(BUILT, file).split(sep).join("/");
        return `new URL("${seenFromThere}${path.endsWith("/") ? "/" : ""}", import.meta.url)`;
      }
      const fileName = `${basename(file).replace(PROGRAM, "")}.js`;
      if (file !== NODE_PROGRAM) {
        this.emitFile({ type: "chunk", id: file, fileName });
      }
      return `new URL("./${fileName}", import.meta.url)`;
    });
  },
};

/** The gRPC libraries read .proto files relative to their sources. Bundled, they read those of the installed library. */
const installedLibraryFiles: Rolldown.Plugin = {
  name: "installed-library-files",
  transform(code, source) {
    const [, library = "", file = ""] = LIBRARY_FILE.exec(source.split(sep).join("/")) ?? [];
    if (!library.includes("grpc") || !code.includes("__dirname")) {
      return null;
    }
    const manifest = `require("node:module").createRequire(import.meta.url).resolve("${library}/package.json")`;
    return code.replaceAll("__dirname", `require("node:path").join(${manifest}, "..", "${dirname(file)}")`);
  },
};

const published = defineConfig({
  entry: {
    index: "packages/kvorum/src/index.ts",
    register: "packages/kvorum/src/register.ts",
    testing: "packages/kvorum/src/testing.ts",
    "testing-register": "packages/kvorum/src/testing-register.ts",
    testcontainers: "packages/kvorum/src/testcontainers.ts",
    scenario: "packages/kvorum/src/scenario.ts",
    kvorum: "packages/cli/bin/kvorum.mjs",
    "kvorum-node": NODE_PROGRAM,
  },
  outDir: BUILT,
  platform: "node",
  // The oldest supported Node: `using` is compiled to plain JavaScript, and a library provides its run-time support.
  target: "node20",
  inputOptions: { transform: NODE20_TRANSFORM },
  fixedExtension: false,
  dts: true,
  outputOptions: {
    // Named after their source package, for readable stack traces.
    chunkFileNames: ({ name, moduleIds }) => `${name === "src" ? packageOf(moduleIds.at(-1)) : name}-[hash].js`,
  },
  plugins: [filesNamedByPlace],
});

const NODE_TRACING = "kvorum-node-tracing";

/** OpenTelemetry's SDK is loaded only for tracing, by a bundle of its own. */
const separateTracing: Rolldown.Plugin = {
  name: "separate-tracing",
  resolveId: (source, importer) =>
    source === "./provider.ts" && importer?.endsWith("open-tracing.ts")
      ? { id: `./${NODE_TRACING}.cjs`, external: true }
      : null,
};

/**
 * The process of a datacenter as one script with its libraries, which its launcher compiles with a code cache. LMDB has a
 * native module, and the histogram library loads zlib through `eval`.
 */
const nodeProcess = defineConfig({
  name: "node-process",
  entry: { "kvorum-node-main": "packages/node/src/main.ts" },
  outDir: BUILT,
  platform: "node",
  format: "cjs",
  target: "node20",
  inputOptions: { transform: NODE20_TRANSFORM, checks: { bundlerTimings: false } },
  deps: {
    alwaysBundle: (name) => !/^(?:lmdb$|hdr-histogram-js|@opentelemetry\/(?!api$))/.test(name),
    onlyBundle: false,
  },
  dts: false,
  outputOptions: { codeSplitting: false, dynamicImportInCjs: false, strict: true },
  plugins: [separateTracing, filesNamedByPlace, installedLibraryFiles],
});

const nodeTracing = defineConfig({
  ...nodeProcess,
  name: "node-tracing",
  entry: { [NODE_TRACING]: "packages/node/src/tracing/provider.ts" },
});

/** The hook of `kvorum dev`, as one file without dependencies. */
const devPreload = defineConfig({
  name: "dev-preload",
  entry: { "dev-preload": "packages/client/hook/src/dev/preload.ts" },
  outDir: BUILT,
  platform: "node",
  format: "cjs",
  target: "node22",
  deps: { alwaysBundle: [/./], onlyBundle: false },
  dts: false,
  outputOptions: { codeSplitting: false },
});

/** The same for a replay. */
const replayPreload = defineConfig({
  ...devPreload,
  name: "replay-preload",
  entry: { "replay-preload": "packages/simulation/explore/src/replay/install-replay.ts" },
});

/** The process of `kvorum races`, also one file: Deno resolves imports by the application's manifest, which lacks our libraries. */
const racesProcess = defineConfig({
  name: "races-process",
  entry: { "races-process": "packages/tools/supervisor/src/races/races-process.ts" },
  outDir: BUILT,
  platform: "node",
  target: "node20",
  inputOptions: { transform: { inject: NODE20_REPLACEMENTS } },
  fixedExtension: true,
  deps: { alwaysBundle: [/./], onlyBundle: false },
  dts: false,
  outputOptions: { codeSplitting: false },
});

export default [published, nodeProcess, nodeTracing, devPreload, replayPreload, racesProcess];
