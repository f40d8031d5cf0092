// Destroys a datacenter and its disk permanently, once the cluster is healthy and if the quorum tolerates it.
import { z } from "zod";
import { isHealthy } from "../cluster-health.ts";
import { defineFault } from "../fault-kind.ts";
import { findAnyLeader, pollUntil, setPower } from "../outage.ts";
import { datacenter } from "../targets.ts";

const kind = z.literal("lose-datacenter");

export const loseDatacenter = defineFault({
  action: z.strictObject({ kind, datacenter }),
  needs: ["simulator", "virtual"],
  describe: ({ datacenter }) => `${datacenter} is lost permanently`,
  inject: async ({ datacenter }, controls) => {
    const { virtual, simulator } = controls;
    await pollUntil(controls, () => isHealthy(virtual));
    if (findAnyLeader(virtual) !== undefined && simulator.allowDiskLoss(datacenter)) {
      simulator.probe("lost_for_good", datacenter);
      setPower(virtual, [datacenter], false);
      await virtual.datacenter(datacenter).wipe();
    } else {
      simulator.probe("cancelled_lose_datacenter");
    }
  },
});
