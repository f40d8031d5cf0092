// Builds the published packages: `npm run build`. npm also runs it before packing. Every library is bundled, except the `dependencies`
// of the root manifest (ADR 1).
import { readFileSync } from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";
import { defineConfig, Rolldown } from "tsdown";
import kvorumManifest from "./package.json" with { type: "json" };
import sdkManifest from "./packages/client/sdk/package.json" with { type: "json" };
import { SERVICE_NAMES } from "./packages/server/protocol/src/proto-files.ts";
import { readSchema } from "./packages/server/protocol/src/proto-schemas.ts";
import { bundledLicenses } from "./tools/bundled-licenses.ts";

const BUILT = join(import.meta.dirname, "packages", "kvorum", "dist");

const NODE_PROGRAM = join(import.meta.dirname, "packages", "node", "bin", "kvorum-node.mjs");

/** Users' bundlers parse the built files, so syntax that no published standard has, such as `using`, is compiled. */
const TARGET = "es2025";

const DEFINE = { "globalThis.kvorumIsBuilt": "true" };

const TRANSFORM: Rolldown.InputOptions["transform"] = {
  define: DEFINE,
  inject: {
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

/** After their source package, for readable stack traces. */
function chunkFileNames({ name, moduleIds }: Rolldown.PreRenderedChunk): string {
  return `${name === "src" ? packageOf(moduleIds.at(-1)) : name}-[hash].js`;
}

/** A program that is started by path gets its own output file; other paths are resolved relative to the built files. */
const filesNamedByPlace = ({ emitsPrograms }: { readonly emitsPrograms: boolean }): Rolldown.Plugin => ({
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
      if (emitsPrograms && file !== NODE_PROGRAM) {
        this.emitFile({ type: "chunk", id: file, fileName });
      }
      return `new URL("./${fileName}", import.meta.url)`;
    });
  },
});

/** The directories of .proto files that the gRPC libraries read at run time, relative to each library. */
const PROTO_DIRECTORIES: Readonly<Record<string, string>> = {
  "@grpc/grpc-js": "proto",
  "@grpc/reflection": "build/proto/grpc",
  "grpc-health-check": "proto",
};
const LIBRARY_PROTO = "third-party-proto";

/** These libraries find their .proto files through `__dirname`, which is pointed to a copy beside the built files. */
const libraryProtoFiles: Rolldown.Plugin = {
  name: "library-proto-files",
  transform(code, source) {
    const [, library = "", file = ""] = LIBRARY_FILE.exec(source.split(sep).join("/")) ?? [];
    if (!(library in PROTO_DIRECTORIES) || !code.includes("__dirname")) {
      return null;
    }
    const copy = `${LIBRARY_PROTO}/${library}/${dirname(file)}`;
    return code.replaceAll("__dirname", `require("node:path").join(import.meta.dirname, "${copy}")`);
  },
};

/** kvorum's own .proto files are parsed here, and not at every start. */
const parsedProtoFiles: Rolldown.Plugin = {
  name: "parsed-proto-files",
  load: {
    filter: { id: /[\\/]protocol[\\/]src[\\/]proto-schemas\.ts$/ },
    handler() {
      const texts = Object.fromEntries(SERVICE_NAMES.map((name) => [name, JSON.stringify(readSchema(name))]));
      return `const TEXTS = ${JSON.stringify(texts)}; export const readSchema = (service) => JSON.parse(TEXTS[service]);`;
    },
  },
};

/** OpenTelemetry's exporter loads grpc-js through a `require` of its own, which a bundler does not follow. */
const bundledGrpcForTracing: Rolldown.Plugin = {
  name: "bundled-grpc-for-tracing",
  transform: {
    filter: { id: /[\\/]otlp-grpc-exporter-base[\\/]/ },
    handler: (code) => code.replaceAll('(/* @__PURE__ */ __require())("@grpc/grpc-js")', 'require("@grpc/grpc-js")'),
  },
};

const NODE_TRACING = "kvorum-node-tracing.js";

/** OpenTelemetry's SDK is loaded only for tracing. As a part of the main build, it shares that build's gRPC. */
const tracingEntry: Rolldown.Plugin = {
  name: "tracing-entry",
  buildStart() {
    this.emitFile({ type: "chunk", id: "packages/node/src/tracing/provider.ts", fileName: NODE_TRACING });
  },
};

/** fdir looks for picomatch in the user's project at run time. Its only caller, tinyglobby, brings a bundled copy and does not need that. */
const withoutOptionalPicomatch: Rolldown.Plugin = {
  name: "without-optional-picomatch",
  transform: {
    filter: { id: /[\\/]node_modules[\\/]fdir[\\/]/ },
    handler: (code) => code.replace(/^.*__require(?:\.resolve)?\("picomatch"\);$/gm, ""),
  },
};

/** The ES modules of a library can be tree-shaken, and the CommonJS build of jsonc-parser hides its imports from bundlers. */
const PREFER_ES_MODULES: Rolldown.InputOptions["resolve"] = { mainFields: ["module", "main"] };

/** With `#private` in its declaration, TypeScript would refuse a Kv of one published package where the other's is expected. */
const structuralClasses: Rolldown.Plugin = {
  name: "structural-classes",
  renderChunk: {
    order: "post",
    handler: (code, { fileName }) => (fileName.endsWith(".d.ts") ? code.replaceAll(/^\s*#private;\n/gm, "") : null),
  },
};

/** The replacements of TRANSFORM are for run time. With the DOM library, Node's ReadableStream is not the type that `Response` takes. */
const globalStreamType: Rolldown.Plugin = {
  name: "global-stream-type",
  renderChunk: {
    order: "post",
    handler: (code, { fileName }) =>
      fileName.endsWith(".d.ts")
        ? code.replace(/^import (?:\{ ReadableStream \} from )?"node:stream\/web";\n/m, "")
        : null,
  },
};

/** The types of scenarios are inferred by zod. Its manifest points to CommonJS declarations, which cannot be bundled. */
const zodDeclarations: Rolldown.Plugin = {
  name: "zod-declarations",
  resolveId: {
    order: "pre",
    filter: { id: /^zod$/ },
    handler: (_, importer) =>
      importer?.endsWith(".d.ts") ? join(import.meta.dirname, "node_modules", "zod", "index.d.ts") : null,
  },
};

/** Their declarations are CommonJS too. No public type needs them, so their imports are dropped. */
const withoutGrpcDeclarations: Rolldown.Plugin = {
  name: "without-grpc-declarations",
  resolveId: {
    order: "pre",
    filter: { id: /^(?:@grpc\/|protobufjs)/ },
    handler: (id, importer) => (importer?.endsWith(".d.ts") ? { id, external: true, moduleSideEffects: false } : null),
  },
};

/** For a program in one file. Its documentation comments would only add to the size of the package. */
const ONE_FILE: Rolldown.OutputOptions = { codeSplitting: false, comments: { legal: true, jsdoc: false } };

/** The program of a worker's helper process becomes a string, which every bundler and file tracer carries along. */
const helperProgramText: Rolldown.Plugin = {
  name: "helper-program-text",
  load: {
    filter: { id: /[\\/]helper[\\/]helper-program\.ts$/ },
    async handler(id) {
      const { output } = await Rolldown.build({
        input: join(dirname(id), "helper-calls.ts"),
        platform: "node",
        transform: { ...TRANSFORM, target: TARGET },
        treeshake: { moduleSideEffects: false },
        external: [/^lmdb$/],
        output: { ...ONE_FILE, format: "cjs", strict: true, minify: true },
        write: false,
      });
      return `export const HELPER_PROGRAM = ${JSON.stringify(output[0].code)};`;
    },
  },
};

/**
 * Each is one file, with the modules that it imports and that no earlier one does. By default, what any two entries or commands
 * share is a file of its own, and Node takes longer to load many small files than to run them.
 */
const CHUNK_ROOTS = {
  base: /[\\/]core[\\/]base[\\/]src[\\/].*(?<!\.d)\.ts$|usingCtx/,
  client: /[\\/]embedded[\\/]src[\\/]open-kv\.ts$/,
  // The store shares these with the connection to a cluster, and neither may load the other.
  codecs: /[\\/]protocol[\\/]src[\\/].*(?:(?:frame|operation|outcome)-codec|message-framing)\.ts$/,
  store: /[\\/]embedded[\\/]src[\\/]local-store\.ts$/,
};

const NODE_CHECK = readFileSync(join(import.meta.dirname, "tools", "require-node.mjs"), "utf8").replaceAll(
  /^\/\/.*\n/gm,
  "",
);

/** Every package imports `base`, so its file runs first. An import of the check would be dropped as free of side effects. */
const nodeCheck: Rolldown.Plugin = {
  name: "node-check",
  intro: ({ moduleIds }) => (moduleIds.some((id) => CHUNK_ROOTS.base.test(id)) ? NODE_CHECK : ""),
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
  target: TARGET,
  inputOptions: (options) => ({
    ...options,
    transform: { ...options.transform, ...TRANSFORM },
    resolve: { ...options.resolve, ...PREFER_ES_MODULES },
    checks: { ...options.checks, bundlerTimings: false },
    // Before tsdown's own resolver of declarations.
    plugins: [zodDeclarations, withoutGrpcDeclarations, options.plugins],
  }),
  deps: { onlyBundle: false },
  fixedExtension: false,
  dts: true,
  // The declarations use Node's types, which TypeScript 6 and newer load only on request.
  banner: { dts: '/// <reference types="node" />' },
  outputOptions: {
    chunkFileNames,
    // Editors take the documentation from the declarations.
    comments: { legal: true, jsdoc: false },
    codeSplitting: { groups: Object.entries(CHUNK_ROOTS).map(([name, test]) => ({ name, test })) },
  },
  copy: Object.entries(PROTO_DIRECTORIES).map(([library, directory]) => ({
    from: join("node_modules", library, directory),
    to: dirname(join(BUILT, LIBRARY_PROTO, library, directory)),
  })),
  plugins: [
    filesNamedByPlace({ emitsPrograms: true }),
    libraryProtoFiles,
    parsedProtoFiles,
    helperProgramText,
    nodeCheck,
    tracingEntry,
    bundledGrpcForTracing,
    withoutOptionalPicomatch,
    structuralClasses,
    globalStreamType,
    bundledLicenses,
  ],
});

/** The workspace's manifest cannot be published: it exports sources and depends on private packages. */
const publishedSdkManifest: Rolldown.Plugin = {
  name: "published-sdk-manifest",
  generateBundle() {
    const { name, description } = sdkManifest;
    const { version, type, license, keywords, engines } = kvorumManifest;
    const exports = { ".": { types: "./index.d.ts", default: "./index.js" }, "./package.json": "./package.json" };
    const manifest = { name, version, description, keywords, license, type, engines, exports, sideEffects: false };
    this.emitFile({ type: "asset", fileName: "package.json", source: `${JSON.stringify(manifest, null, 2)}\n` });
  },
};

/** The whole package `@kvorum/sdk`. */
const sdk = defineConfig({
  ...published,
  name: "sdk",
  entry: "packages/client/sdk/src/index.ts",
  outDir: "dist/sdk",
  outputOptions: { chunkFileNames },
  // Drops the modules that the client reaches only through an index.ts.
  treeshake: { moduleSideEffects: false },
  copy: ["LICENSE", "packages/client/sdk/README.md"],
  plugins: [publishedSdkManifest, nodeCheck, structuralClasses, globalStreamType, bundledLicenses],
});

/** Bundlers leave other characters in comments and regular expressions, and a single one makes V8 store two bytes per character. */
const asciiOnly: Rolldown.Plugin = {
  name: "ascii-only",
  generateBundle(_, files) {
    for (const file of Object.values(files).filter((it) => it.type === "chunk")) {
      file.code = file.code.replaceAll(
        /[\u0080-\uffff]/g,
        (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
      );
    }
  },
};

/** For `compileBundle`, whose scripts cannot call `import()`. */
const CACHED_SCRIPT: Rolldown.OutputOptions = { ...ONE_FILE, dynamicImportInCjs: false, strict: true };

/** The node requires the module of `tracingEntry`. */
const separateTracing: Rolldown.Plugin = {
  name: "separate-tracing",
  resolveId: (source, importer) =>
    source === "./provider.ts" && importer?.endsWith("open-tracing.ts")
      ? { id: `./${NODE_TRACING}`, external: true }
      : null,
};

/**
 * The process of a datacenter as one script with its libraries, which its launcher compiles with a code cache. It also has
 * a copy of the histogram library, whose many files would slow its start.
 */
const nodeProcess = defineConfig({
  name: "node-process",
  entry: { "kvorum-node-main": "packages/node/src/main.ts" },
  outDir: BUILT,
  platform: "node",
  format: "cjs",
  target: TARGET,
  inputOptions: { transform: TRANSFORM, checks: { bundlerTimings: false, eval: false } },
  deps: { alwaysBundle: [/^hdr-histogram-js/], onlyBundle: false },
  dts: false,
  outputOptions: CACHED_SCRIPT,
  plugins: [
    separateTracing,
    filesNamedByPlace({ emitsPrograms: true }),
    libraryProtoFiles,
    parsedProtoFiles,
    asciiOnly,
    bundledLicenses,
  ],
});

/** Jest never runs a command, and its replacements would load Node's web streams at every start. */
const COMMAND_INPUT: Rolldown.InputOptions = {
  transform: { define: DEFINE },
  resolve: PREFER_ES_MODULES,
  checks: { bundlerTimings: false, eval: false },
};

/** The same for `run` and `demo`. The programs that they start are those of the main build. */
const bundledCommands = defineConfig({
  ...nodeProcess,
  name: "bundled-commands",
  entry: { "kvorum-commands": "packages/cli/bin/bundle-entry.cjs" },
  inputOptions: COMMAND_INPUT,
  plugins: [
    filesNamedByPlace({ emitsPrograms: false }),
    libraryProtoFiles,
    parsedProtoFiles,
    withoutOptionalPicomatch,
    asciiOnly,
    bundledLicenses,
  ],
});

/**
 * The same for `status` and the short data commands, in chunks, so that each loads only what it imports. A chunk's name has no
 * hash, so that its code cache replaces that of the previous version.
 */
const clientCommands = defineConfig({
  ...bundledCommands,
  name: "client-commands",
  entry: { "kvorum-client": "packages/cli/src/bundled-client-commands.ts" },
  outputOptions: {
    ...CACHED_SCRIPT,
    // What a data command loads is one chunk.
    codeSplitting: {
      groups: [{ name: "data", test: /[\\/](?:data-commands|run-only|default-cluster|kv-connection)\.ts$/ }],
    },
    chunkFileNames: "kvorum-client-[name].cjs",
  },
});

/** The hook of `kvorum dev`, as one file without dependencies. */
const devPreload = defineConfig({
  name: "dev-preload",
  entry: { "dev-preload": "packages/applications/preload/src/dev/preload.ts" },
  outDir: BUILT,
  platform: "node",
  format: "cjs",
  target: TARGET,
  inputOptions: { checks: { bundlerTimings: false } },
  deps: { alwaysBundle: [/./], onlyBundle: false },
  dts: false,
  outputOptions: ONE_FILE,
  plugins: [bundledLicenses],
});

/** The same for a replay. */
const replayPreload = defineConfig({
  ...devPreload,
  name: "replay-preload",
  entry: { "replay-preload": "packages/applications/races/src/replay/install-replay.ts" },
});

/** The process of `kvorum races`, also one file: Deno resolves imports by the application's manifest, which lacks our libraries. */
const racesProcess = defineConfig({
  name: "races-process",
  entry: { "races-process": "packages/applications/supervisor/src/races/races-process.ts" },
  outDir: BUILT,
  platform: "node",
  target: TARGET,
  inputOptions: { checks: { bundlerTimings: false } },
  fixedExtension: true,
  deps: { alwaysBundle: [/./], onlyBundle: false },
  dts: false,
  outputOptions: ONE_FILE,
  plugins: [bundledLicenses],
});

export default [published, sdk, nodeProcess, bundledCommands, clientCommands, devPreload, replayPreload, racesProcess];
