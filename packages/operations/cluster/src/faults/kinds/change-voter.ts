// Promotes a learner to a voter, or demotes a voter.
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { datacenter } from "../targets.ts";

const kind = z.literal("change-voter");

export const changeVoter = defineFault({
  action: z.strictObject({ kind, datacenter }),
  needs: ["simulator", "datacenters"],
  describe: ({ datacenter }) => `${datacenter} is promoted or demoted`,
  inject: ({ datacenter }, controls) =>
    controls.simulator.changeConfiguration(({ voters: before }) => {
      const voters = before.includes(datacenter) ? before.filter((id) => id !== datacenter) : [...before, datacenter];
      return { voters, learners: controls.datacenters.filter((id) => !voters.includes(id)) };
    }),
  draw: (draw) => ({ kind: kind.value, datacenter: draw.datacenter() }),
  simulate: { durationMs: [2_000, 15_000] },
});
