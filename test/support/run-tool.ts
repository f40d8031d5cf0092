// Runs the simulator through its CLI, and defines the seed range of the corpus.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { KVORUM } from "./kvorum.ts";

export const ROOT = join(import.meta.dirname, "../..");
/** Seeds 1 to this one together hit every probe. */
export const CORPUS_SEED_MAX = 100;

const OUTPUT_BYTES_MAX = 2 ** 28;

/** The one document of `kvorum sim … --json`. */
export function sim<T>(...words: readonly string[]): T {
  return JSON.parse(runTool(KVORUM, "sim", ...words, "--json"));
}

/** What a program of the repository printed, whatever its exit code. @throws Error — it printed nothing */
export function runTool(...command: readonly string[]): string {
  const { stdout, stderr, error } = spawnSync(process.execPath, command, {
    cwd: ROOT,
    encoding: "utf8",
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  if (stdout === "") {
    throw error ?? new Error(stderr);
  }
  return stdout;
}
