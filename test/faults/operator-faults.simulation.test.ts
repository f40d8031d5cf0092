// A sequence for each class of fault that drawn sequences have found.
import { parseDatacenterId } from "@kvorum/base";
import { DEFAULT_SETTINGS } from "@kvorum/replica";
import { drawRunPlan, run } from "@kvorum/simulator";
import { expect, test } from "vitest";
import { type Step, topologyOfNames } from "../../packages/simulation/simulator/src/sequences/sequence-plan.ts";

const draw = (seed: number) => drawRunPlan({ seed, safetyMs: 1, isSequence: true });

test.for([
  ["a leader that a former host has told of a later epoch", 310_718, "remedy_stop_other_hosts"],
  ["an empty node whose admission was interrupted", 330_073, "remedy_add"],
  ["an empty node whose forced failover was interrupted", 344_272, "remedy_wipe"],
  ["empty nodes whose promises withhold the region lease", 380_607, "remedy_wipe"],
  ["a node in an epoch whose only voter was wiped", 371_563, "remedy_wipe"],
  ["an empty node whose settings name no peer", 351_668, "remedy_restart"],
  ["a member that takes itself for removed, and lacks an address", 420_099, "remedy_restart"],
  ["an empty node that waits for a former member", 410_346, "remedy_unlist"],
  ["a member whose removal a forced failover has undone", 354_310, "remedy_remove_if_gone"],
] as const)("operator sequences: doctor has the remedy for %s", async ([, seed, remedy]) => {
  const { violations, probes } = await run(draw(seed));
  expect(violations).toEqual([]);
  expect(probes).toHaveProperty(remedy);
});

test.for([
  ["empty", 364_247],
  ["rolled-back", 400_567],
] as const)("operator sequences: %s voters recover from a leader that they do not know", async ([, seed]) => {
  expect((await run(draw(seed))).violations).toEqual([]);
});

test.for([
  ["a1 a2 a3", "kill a1; remove a2", /remove a2 .*refused.*does not hear a1/],
  ["a1 b1 c1 c2", "kill b1,c2; remove c1", /remove c1 .*refused.*would grant the region lease/],
  ["a1 b1", "partition b1; failover b1", /failover b1 .*refused.*does not hear b1/],
  ["a1 b1", "partition a1; add c1", /add c1 .*refused.*does not hear c1/],
  ["a1", "add b1,b2,b3", /a1 status leader.*learners b.,b.,b./],
  ["a1 b1", "failover b1 100", /remedy failover a1/],
  ["a1 b1 c1", "copy-disk a1; roll-back a1", /force b1 done/],
  ["a1 b1", "copy-disk a1; failover b1; roll-back a1", /a1 status learner, epoch 0/],
  ["a1 b1", "copy-disk a1; kill b1; roll-back a1; start b1", /remedy wipe/],
  ["a1 b1", "kill a1; force-primary-down b1; rebuild a1; boot-old-host a1", /a1 status .*duplicate: b1/],
  ["a1 b1 c1", "partition a1; force c1; kill c1; remove c1", /remove c1 .*a1 leads epoch 0, which b1 has left/],
  ["a1 b1", "partition a1; force-primary-down b1; remove a1; wipe b1; promote a1", /remedy restart b1/],
  ["a1 b1", "partition a1; force-primary-down b1; isolate b1; remove b1", /remove b1 .*which a1 has left/],
  ["a1 b1", "clone a1", /a1-host1 status .*duplicate: b1/],
  ["a1 b1 c1", "lease-off a1; partition a1; force b1", /force b1 done/],
  ["a1 b1", "wipe a1 40; partition a1; force-primary-down a1", /a1 has no data, and reaches none/],
  ["a1 b1 c1", "lease-off a1; wipe a1 40; isolate b1,c1; force-primary-down a1", /remedy restore-lease/],
  ["a1 a2 a3 b1 c1", "kill a2,a3", /remedy force b1.*force b1 done/s],
  ["a1 a2 a3 b1 c1 c2 c3", "kill a1,a2,a3", /remedy force c1.*force c1 done/s],
  ["a1 b1 c1", "promote b1; kill b1", /remedy force a1.*force a1 done/s],
  ["a1 b1 c1", "isolate c1; partition b1; force-primary-down b1", /remedy force b1.*force b1 done/s],
  ["a1 b1 c1", "kill a1; kill c1", /force-primary-down b1 done.*remove c1 done/s],
  ["a1 b1", "kill b1; kill a1; start b1; force-primary-down b1", /force-primary-down b1 done/],
  ["a1 a2 a3", "kill a1,a3; add b1; rebuild a1,a2,a3", /b1\S* status removed learner/],
  ["a1 b1", "stop a1; force-primary-down b1; stop b1; start a1; remove b1; boot-old-host b1", /remedy list b1/],
] as const)("operator sequences: %s survive %s", async ([names, script, expected]) => {
  const steps = script.split("; ").map((text) => {
    const [kind, targets = "", interruptedAfterMs] = text.split(" ");
    return {
      kind,
      datacenters: targets.split(",").map(parseDatacenterId),
      ending: interruptedAfterMs ? "interrupted" : "awaited",
      pauseMs: Number(interruptedAfterMs ?? 6_000),
    } as Step;
  });
  const { violations, lastEvents } = await run({
    ...draw(1),
    topology: topologyOfNames(names.split(" ")),
    settings: { ...DEFAULT_SETTINGS, regionLeaseMs: 2_000 },
    sequence: { steps, isIdle: false, startsHostsLast: true },
  });
  expect(violations).toEqual([]);
  expect(lastEvents.map(({ who, what, detail }) => `${who} ${what} ${detail}`).join("\n")).toMatch(expected);
});
