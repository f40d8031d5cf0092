// Runs what should detect a mutant, in a child process that has the mutant loaded.
import { spawnSync } from "node:child_process";
import { ROOT } from "../../support/run-tool.ts";
import type { Mutant } from "./mutant.ts";

/** Ends a mutant that loops forever, in ms; far more than a whole search takes at the low priority that .ci/run gives it. */
const TIMEOUT_MS = 1_800_000;

/**
 * @returns the failed test or seed; null if the mutant survived
 * @throws Error — nothing was tested, for example because the mutated source does not load
 */
export function kill({ name, killedBy }: Mutant): string | null {
  if ("checker" in killedBy) {
    const { status, stdout, stderr } = runMutated(name, [
      "--import",
      "./test/replication/mutants/register.ts",
      "test/replication/mutants/search.ts",
      killedBy.checker,
      ...(killedBy.isSequence ? ["--operator"] : []),
    ]);
    if (status !== 0) {
      throw new Error(`the search for mutant ${name} did not finish: ${stderr}`);
    }
    return stdout.trim() || null;
  }
  const options = ["--config=vitest.mutant.config.ts", "--configLoader=native", "--reporter=tap-flat", "--bail=1"];
  const { status, stdout, stderr } = runMutated(name, ["node_modules/vitest/vitest.mjs", "run", ...options]);
  const failedTest = /^not ok \d+ - (\S+ > .*?)(?: # time.*)?$/m.exec(stdout)?.[1] ?? null;
  if (failedTest === null && status !== 0) {
    throw new Error(`${killedBy.test} did not run under mutant ${name}: ${stdout}${stderr}`);
  }
  return failedTest;
}

function runMutated(name: string, command: readonly string[]) {
  const env = { ...process.env, KVORUM_MUTANT: name };
  return spawnSync(process.execPath, command, { cwd: ROOT, env, encoding: "utf8", timeout: TIMEOUT_MS });
}
