// Bugs of the simulator that need the exact timing of a seed. Each has a mutant that reverts its fix, and survives if the seed no
// longer reaches its case.
import { expect, test } from "vitest";
import { describeFailure } from "./describe-run.ts";
import { run } from "./run.ts";
import { drawRunPlan } from "./run-plan.ts";

test.each([
  ["a client replaces a connection that is stuck in retransmission", 201_531, "fault_packet_loss"],
  ["a start on a damaged disk that is replaced at the same instant is no crash", 650_673, "fault_bit_rot"],
  ["a forced failover ends an epoch whose only voter has lost its disk", 660_335, "forced_failover"],
])("run: %s (seed %i)", async (_, seed, probe) => {
  const result = await run(drawRunPlan({ seed, safetyMs: 60_000 }));
  expect(describeFailure(result)).toBeNull();
  expect(result.probes[probe]).toBeGreaterThan(0);
});
