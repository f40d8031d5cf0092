#!/usr/bin/env node
// Starts one datacenter process. Plain JavaScript, so that an old Node can say what is missing in one line.
import * as nodeModule from "node:module";
import { setFlagsFromString } from "node:v8";

// What the sources need. The build writes here what the published package needs.
const nodeMajorMin = globalThis.kvorumNodeMajorMin ?? 24;

if (Number(process.versions.node.split(".")[0]) < nodeMajorMin) {
  process.stderr.write(`kvorum-node needs Node ${nodeMajorMin} or newer, this is ${process.version}\n`);
  process.exit(3);
}
// What Node has compiled of its own modules is of no use while a flag of V8 is changed, so the large ones come first.
for (const name of ["crypto", "dns", "fs/promises", "http", "http2", "https", "perf_hooks", "worker_threads", "zlib"]) {
  process.getBuiltinModule(name);
}
// All that is loaded stays, which V8 takes for a reason to enlarge its young generation by 30 MB. It may when there is work to do.
setFlagsFromString("--semi-space-growth-factor=1");
// Compiled code is kept between runs: the second start takes half the time.
nodeModule.enableCompileCache?.();
const { main } = await import("../src/main.ts");
// At once: at its end it would hold up whoever stops the process.
nodeModule.flushCompileCache?.();
setFlagsFromString("--semi-space-growth-factor=2");
await main(process.argv.slice(2));
