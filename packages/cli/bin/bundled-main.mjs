// Chooses the bundle that runs a command in a clone. The published package is a bundle already, and does not use this.
import { join } from "node:path";
import { cachedDataVersionTag } from "node:v8";
import { setEnvironmentData } from "node:worker_threads";
import { compileSources } from "../../node/bin/bundle-sources.mjs";

/** Module hooks, which mutants use, and debuggers need the source files. */
const SOURCE_FLAGS = /--(?:import|loader|experimental-loader|inspect)/;

/** The module that exports `main`; null if the command must run from the sources. */
export async function loadBundledMain(argv) {
  if (argv[0] === "up") {
    return await load("up");
  }
  if (!isBundledSimulation(argv) || SOURCE_FLAGS.test(`${process.execArgv} ${process.env.NODE_OPTIONS}`)) {
    return null;
  }
  const program = await load("simulation");
  if (program.mayImportScenario(argv)) {
    return null;
  }
  setEnvironmentData("kvorum.workerLauncher", join(import.meta.dirname, "bundled-worker.mjs"));
  return program;
}

/** A single seed of `kvorum sim` is replayed for debugging, so its stack traces should name the sources. */
function isBundledSimulation([command, ...options]) {
  const words = options.flatMap((option) => option.split("="));
  if (command === "run") {
    return words.some((word, i) => word === "--on" && words[i + 1] === "sim");
  }
  return command === "sweep" || (command === "sim" && words.includes("--seeds"));
}

async function load(name) {
  const program = await compileSources(name);
  const flags = cachedDataVersionTag();
  // A command may change V8's flags, and the next start would reject a cache that was taken with those.
  process.once("exit", (code) => code === 0 && cachedDataVersionTag() === flags && program.saveCache());
  return await program.run();
}
