// The primary region is partitioned or powered off until the fault is healed. Meanwhile the operator forces a failover.
import { mustExist } from "@kvorum/base";
import { z } from "zod";
import { isHealthy } from "../cluster-health.ts";
import { defineFault } from "../fault-kind.ts";
import {
  findAnyLeader,
  forceFailover,
  isAnyForcing,
  isEpochAgreed,
  pollUntil,
  recordPrimaryLoss,
  setPower,
  voterRegions,
} from "../outage.ts";
import { region } from "../targets.ts";

const kind = z.literal("lose-primary");

export const losePrimary = defineFault({
  action: z.strictObject({ kind, to: region, how: z.enum(["cut", "down"]) }),
  needs: ["simulator", "virtual"],
  describe: ({ to, how }) => `the primary region is ${how === "cut" ? "partitioned" : "down"} and ${to} takes over`,
  inject: async ({ to, how }, controls, { onHeal }) => {
    const { virtual } = controls;
    const leader = mustExist(findAnyLeader(virtual), "the leader");
    const from = leader.primaryRegion;
    const loss = recordPrimaryLoss(controls, leader);
    onHeal(() => {
      loss.isActive = false;
    });
    if (how === "cut") {
      onHeal(controls.simulator.partition(from));
      await forceFailover(controls, loss, { from, to, isPrimaryDown: false });
    } else {
      setPower(virtual, loss.oldVoters, false);
      await forceFailover(controls, loss, { from, to, isPrimaryDown: true });
      await pollUntil(controls, () => !loss.isActive && isEpochAgreed(virtual));
      setPower(virtual, loss.oldVoters, true);
    }
  },
  hasCleanup: true,
  draw: (draw) => ({
    kind: kind.value,
    to: draw.region(),
    how: draw.chance(0.5) ? ("cut" as const) : ("down" as const),
  }),
  simulate: {
    durationMs: [4_000, 30_000],
    // Without a region lease, a returning primary may serve until it learns of the new epoch.
    isPossible: ({ to, how }, controls) => {
      const { virtual, simulator } = controls;
      const leader = findAnyLeader(virtual);
      const regions = voterRegions(virtual, leader);
      const isOnlyLoss =
        !simulator.primaryLosses.some(({ isActive }) => isActive) && !(how === "down" && isAnyForcing(controls));
      return leader?.lease != null && isHealthy(virtual) && isOnlyLoss && regions.length === 1 && regions[0] !== to;
    },
  },
});
