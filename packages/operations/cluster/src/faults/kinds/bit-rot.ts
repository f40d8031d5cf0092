// Flips a bit at `share` of the log's files. The process exits if it reads the damage. Healing replaces the disk.
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { replaceIfRotten } from "../outage.ts";
import { datacenters } from "../targets.ts";

const kind = z.literal("bit-rot");

export const bitRot = defineFault({
  action: z.strictObject({ kind, datacenters, share: z.number().min(0).max(1) }),
  needs: ["simulator", "virtual"],
  describe: ({ datacenters }) => `a log entry is corrupt at ${datacenters.join(", ")}`,
  inject: ({ datacenters, share }, controls, { onHeal }) => {
    for (const node of datacenters.map((id) => controls.virtual.datacenter(id))) {
      node.rotLog(share);
      onHeal(replaceIfRotten(controls, node.id));
    }
  },
  hasCleanup: true,
  losesDisk: true,
  // Biased toward recent entries, which are the likeliest to be read.
  draw: (draw) => ({
    kind: kind.value,
    datacenters: [draw.datacenter()],
    share: 1 - (draw.between(10, 110) - 10) / 100,
  }),
  simulate: { durationMs: [1_000, 20_000] },
});
