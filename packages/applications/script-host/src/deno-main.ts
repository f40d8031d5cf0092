// The main module of kvorum under a Deno project's configuration, and of its worker threads. The first argument is the URL of the program.
import process from "node:process";
import { registerDenoHooks } from "./deno-modules.ts";
import { forwardWorkerExport } from "./forward-worker-export.ts";

// Not imported: that would fix the module's named exports.
const threads = process.getBuiltinModule("node:worker_threads");

threads.setEnvironmentData("kvorum.workerLauncher", import.meta.filename);
// Not awaited: the program may import this module's chunk of the bundle.
void forwardWorkerExport().then(() => {
  registerDenoHooks();
  return import(threads.isMainThread ? process.argv.splice(2, 1).join() : threads.workerData.module);
});
