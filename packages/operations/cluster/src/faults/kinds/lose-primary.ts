// The primary region is partitioned or powered off until the fault is healed. Meanwhile the operator forces a failover. It may
// declare a partitioned region down, and a region that was down returns whether or not the others have learned of the new epoch.
import { mustExist } from "@kvorum/base";
import { z } from "zod";
import { defineFault, type FaultDraw } from "../fault-kind.ts";
import { findAnyLeader, recordPrimaryLoss, recoverByForce, setPower, voterRegions } from "../outage.ts";
import { region } from "../targets.ts";

const kind = z.literal("lose-primary");
const mistake = z.enum(["declared-down", "unreachable", "interrupted"]).optional();
const action = z.strictObject({ kind, to: region, how: z.enum(["cut", "down"]), mistake });

export const losePrimary = defineFault({
  action,
  needs: ["simulator", "virtual"],
  describe: ({ to, how }) => `the primary region is ${how === "cut" ? "partitioned" : "down"} and ${to} takes over`,
  inject: async ({ to, how, mistake }, controls, { onHeal }) => {
    const { virtual } = controls;
    const leader = mustExist(findAnyLeader(virtual), "the leader");
    const from = leader.primaryRegion;
    const loss = recordPrimaryLoss(controls, leader);
    onHeal(() => {
      loss.isActive = false;
    });
    if (how === "cut") {
      onHeal(controls.simulator.partition(from));
    } else {
      const powered = loss.oldVoters.filter((id) => !virtual.datacenter(id).isLost);
      setPower(virtual, powered, false);
      onHeal(() => setPower(virtual, powered, true));
    }
    const isPrimaryDown = how === "down" || leader.lease === null || mistake !== undefined;
    const mishap = mistake === "declared-down" ? undefined : mistake;
    await recoverByForce(controls, loss, { from, to, isPrimaryDown, mishap }, () => !loss.isActive);
  },
  hasCleanup: true,
  draw: (draw) => drawPrimaryLoss(draw),
  simulate: {
    durationMs: [4_000, 30_000],
    isPossible: ({ to }, { virtual }) => {
      const regions = voterRegions(virtual, findAnyLeader(virtual));
      return regions.length === 1 && regions[0] !== to;
    },
  },
});

/** Of the partitions, this share has each of the operator's mistakes. */
const MISTAKE_SHARE = 0.2;

function drawPrimaryLoss(draw: FaultDraw): z.output<typeof action> {
  const loss = { kind: kind.value, to: draw.region(), how: draw.chance(0.5) ? "cut" : "down" } as const;
  const made = loss.how === "cut" ? mistake.unwrap().options.find(() => draw.chance(MISTAKE_SHARE)) : undefined;
  return made === undefined ? loss : { ...loss, mistake: made };
}
