// The exit code of `kvorum run`, which is all that a CI job sees of a gate.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";

const PROGRAM = join(import.meta.dirname, "../../../bin/kvorum.mjs");

const directory = createSharedDirectory();

function scenarioOf(name: string, writeMsBelow: number): string {
  const workloads = [{ clientRegion: "local", ratePerSecond: 20, mix: { write: 100 }, keys: { count: 5 } }];
  const expectations = [{ metric: "writeMs", region: "local", percentile: "p50", below: writeMsBelow }];
  return JSON.stringify({ name, topology: "local", duration: "1s", workloads, expectations });
}

writeFileSync(join(directory, "passes.yaml"), scenarioOf("passes", 1_000));
writeFileSync(join(directory, "fails.yaml"), scenarioOf("fails", 0.001));
writeFileSync(
  join(directory, "inconclusive.mjs"),
  `import { defineScenario } from ${JSON.stringify(import.meta.resolve("@kvorum/scenario"))};
  export const scenario = defineScenario(${scenarioOf("inconclusive", 1_000)},
    async (stage) => stage.check({ name: "own", ok: true, notJudged: "it cannot tell" }));`,
);

test.for([
  ["passes.yaml --strict", 0],
  ["fails.yaml", 1],
  ["inconclusive.mjs", 0],
  ["inconclusive.mjs --strict", 1],
  ["passes.yaml --seeds 1..1", 0],
  ["passes.yaml fails.yaml --seeds 1..1", 1],
] as const)("run %s exits with %i", ([words, exitCode]) => {
  const command = [PROGRAM, "run", ...words.split(" "), "--on", "sim"];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd: directory, encoding: "utf8" });
  expect([status, stdout], stderr).toEqual([exitCode, expect.stringMatching(/\b(?:pass|fail)/)]);
});
