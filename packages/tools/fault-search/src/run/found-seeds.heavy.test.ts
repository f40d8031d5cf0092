// A bug of the simulator that needs the exact timing of a seed. A mutant reverts its fix, and survives if the seed no longer reaches
// its case.
import { expect, test } from "vitest";
import { describeFailure } from "./describe-run.ts";
import { run } from "./run.ts";
import { drawRunPlan } from "./run-plan.ts";

test("run: a start on a damaged disk that is replaced at the same instant is no crash", async () => {
  const result = await run(drawRunPlan({ seed: 650_673, safetyMs: 60_000 }));
  expect(describeFailure(result)).toBeNull();
  expect(result.probes.fault_bit_rot).toBeGreaterThan(0);
});
