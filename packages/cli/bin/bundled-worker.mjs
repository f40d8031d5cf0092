// In a clone, runs the module of a WorkerPool's thread from a bundle.
import { fileURLToPath } from "node:url";
import { workerData } from "node:worker_threads";
import { compileSources } from "../../node/bin/bundle-sources.mjs";

const program = await compileSources(fileURLToPath(workerData.module));
// The pool changes V8's flags as soon as the module has run.
program.saveCache();
await program.run();
