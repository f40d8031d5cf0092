// The thresholds of a script that was written with k6 in mind must not seem to pass.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

test.for([
  ["export const", "run --on sim", true],
  ["export const", "run --on sim --seeds 1..1", true],
  ["export const", "sweep --vary duration=2s,3s --seeds 1..1", true],
  ["const", "run --on sim", false],
] as const)("%s options, in kvorum %s, is reported as unused: %s", async ([declaration, line, isReported]) => {
  await using place = new Workplace();
  writeFileSync(
    join(place.directory, "load.ts"),
    `import { defineScenario } from "kvorum/scenario";
    ${declaration} options = { thresholds: {} };
    export const scenario = defineScenario({
      name: "load",
      duration: "2s",
      workloads: [{ kind: "function", name: "read", clientRegion: "europe-west3", ratePerSecond: 20, run: (kv) => kv.get(["a"]) }],
    });`,
  );
  const { exitCode, stdout } = await place.run(...line.split(" ").toSpliced(1, 0, "load.ts"));
  expect([exitCode, stdout.includes("does not use the exported options")]).toEqual([0, isReported]);
});
