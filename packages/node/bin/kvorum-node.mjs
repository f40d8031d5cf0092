#!/usr/bin/env node
// Starts one datacenter process. Plain JavaScript, so that an old Node can print a one-line error.
import * as nodeModule from "node:module";
import { setFlagsFromString } from "node:v8";

// The Node version that the sources require. The build substitutes that of the published package.
const nodeMajorMin = globalThis.kvorumNodeMajorMin ?? 24;

if (Number(process.versions.node.split(".")[0]) < nodeMajorMin) {
  process.stderr.write(`kvorum-node needs Node ${nodeMajorMin} or newer, this is ${process.version}\n`);
  process.exit(3);
}
// Node's code cache for built-in modules is unusable while a V8 flag is changed, so load the large ones first.
for (const name of ["crypto", "dns", "fs/promises", "http", "http2", "https", "perf_hooks", "worker_threads", "zlib"]) {
  process.getBuiltinModule(name);
}
// Loaded code survives GC, which makes V8 grow its young generation by 30 MB. Allow that only under load.
setFlagsFromString("--semi-space-growth-factor=1");
// Caches compiled code between runs, which halves the time of later starts.
nodeModule.enableCompileCache?.();
const { main } = await import("../src/main.ts");
// Flush now: doing it at exit would delay shutdown.
nodeModule.flushCompileCache?.();
setFlagsFromString("--semi-space-growth-factor=2");
await main(process.argv.slice(2));
