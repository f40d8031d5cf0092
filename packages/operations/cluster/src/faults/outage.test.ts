import { parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import { recoverByForce, type Simulation } from "./outage.ts";

const RECOVERY = { from: parseRegion("a"), to: parseRegion("b"), isPrimaryDown: true };

/** a1 leads epoch 0 again, and c1 has joined epoch 1, whose only voter is b1. Rejects if the operator only waits. */
function simulationOf(voterEpoch: number): Simulation {
  const statuses = Object.entries({ a1: 0, b1: voterEpoch, c1: 1 }).map(([datacenter, epoch]) => ({
    datacenter,
    epoch,
    region: datacenter[0],
    role: datacenter === "a1" ? "leader" : "learner",
    lineage: [{ epoch }],
    configuration: { voters: [epoch === 0 ? "a1" : "b1"], outgoing: [] },
  }));
  let sleeps = 0;
  return {
    virtual: {
      replicas: statuses.map((status) => ({ status })),
      datacenters: statuses.map(({ region }) => ({ region, isLost: false })),
      datacenter: () => ({ isLost: false }),
    },
    simulator: {
      sleep: async () => (++sleeps > 3 ? Promise.reject(new Error("waits")) : undefined),
      forceFailover: () => Promise.reject(new Error("forces a failover")),
    },
  } as unknown as Simulation;
}

test.for([
  ["has lost its disk", "forces a failover", 0],
  ["has yet to be elected", "waits", 1],
] as const)("recoverByForce: if the only voter of an epoch %s, the operator %s", async ([, action, voterEpoch]) => {
  const loss = { oldVoters: [], isActive: false, isClaimed: true };
  await expect(recoverByForce(simulationOf(voterEpoch), loss, RECOVERY, () => true)).rejects.toThrow(action);
});
