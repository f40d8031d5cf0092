// Corrupts a node's state and its checkpoint. The node restarts, and rebuilds the state from its log or fetches a peer's. Healing
// replaces the disk of a node that has not succeeded by then.
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { replaceIfRotten } from "../outage.ts";
import { datacenters } from "../targets.ts";

const kind = z.literal("state-rot");

export const stateRot = defineFault({
  action: z.strictObject({ kind, datacenters }),
  needs: ["simulator", "virtual"],
  describe: ({ datacenters }) => `the state and its checkpoint are corrupt at ${datacenters.join(", ")}`,
  inject: ({ datacenters }, controls, { onHeal }) => {
    for (const node of datacenters.map((id) => controls.virtual.datacenter(id))) {
      node.rotState();
      onHeal(replaceIfRotten(controls, node.id));
    }
  },
  hasCleanup: true,
  losesDisk: true,
  draw: (draw) => ({ kind: kind.value, datacenters: [draw.datacenter()] }),
  simulate: { durationMs: [1_000, 20_000] },
});
