// A sequence for each class of fault that drawn sequences have found.
import { run } from "@kvorum/fault-search";
import { expect, test } from "vitest";
import { SequenceRun } from "../../../packages/tools/fault-search/src/sequences/sequence-run.ts";
import { planOfScript } from "../../support/operator-script.ts";
import { FOUND_SEQUENCES } from "./found-sequences.ts";

test.for(FOUND_SEQUENCES)("operator sequences: the cluster recovers from $name", async (found) => {
  const { violations, probes } = await run(planOfScript(found));
  expect(violations).toEqual([]);
  expect(Object.keys(probes)).toEqual(expect.arrayContaining(found.remedy === undefined ? [] : [found.remedy]));
});

test("operator sequences: a forced failover does not excuse a missing write from before its fork", async () => {
  const { sequence, ...plan } = planOfScript({ names: "a1 b1", script: "kill a1; force-primary-down b1" });
  const running = new SequenceRun({ ...plan, sequence: { ...sequence, isIdle: true } });
  const { service } = running;
  const useLeaders = service.useLeaders.bind(service);
  service.useLeaders = () => {
    const [first] = service.acknowledged;
    if (first !== undefined && service.wasFailoverForced) {
      service.acknowledged[0] = { ...first, key: "k-missing" };
    }
    return useLeaders();
  };
  await running.run();
  expect(running.violations).toMatchObject([{ judge: "data-kept", message: expect.stringContaining("k-missing") }]);
});

test.for([
  ["a1 a2 a3", "kill a1; remove a2", /remove a2 .*refused.*does not hear a1/],
  ["a1 b1 c1 c2", "kill b1,c2; remove c1", /remove c1 .*refused.*would grant the region lease/],
  ["a1 b1", "partition b1; failover b1", /failover b1 .*refused.*does not hear b1/],
  ["a1 b1", "partition a1; add c1", /add c1 .*refused.*does not hear c1/],
  ["a1", "add b1,b2,b3", /a1 status leader.*learners b.,b.,b./],
  ["a1 b1", "failover b1 100 interrupted", /remedy failover a1/],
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
  ["a1 a2 a3", "kill a1,a3; add b1; rebuild a1,a2,a3", /remedy backup b1.*remedy restore/s],
  ["a1 b1", "stop a1; force-primary-down b1; stop b1; start a1; remove b1; boot-old-host b1", /remedy list b1/],
  ["a1 a2 a3", "remove-unforced a3", /remove-unforced a3 .*add another voter first/],
  ["a1 b1 b2", "remove-unforced b1; remove-unforced b2", /remove-unforced b1 done.*last datacenter/s],
  ["a1 b1", "backup b1; restore a1", /a1 status leader, epoch 1/],
  ["a1 b1", "archive a1; failover b1; restore a1", /a1 status leader, epoch 1/],
  ["a1 b1 b2 c1", "lose a1,b2", /force-primary-down c1 done.*remove b2 done/s],
  ["a1 a2 a3", "lose a1,a2", /remedy backup a3.*remedy restore.*a3 status leader/s],
] as const)("operator sequences: %s survive %s", async ([names, script, expected]) => {
  const { violations, lastEvents } = await run(planOfScript({ names, script }));
  expect(violations).toEqual([]);
  expect(lastEvents.map(({ who, what, detail }) => `${who} ${what} ${detail}`).join("\n")).toMatch(expected);
});
