// Like wipe, but the node stays down until the fault is healed.
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { datacenters, subjectText } from "../targets.ts";

const kind = z.literal("lose-disk");

export const loseDisk = defineFault({
  action: z.strictObject({ kind, datacenters }),
  needs: ["virtual"],
  describe: ({ datacenters }) => `${subjectText(datacenters)} down without data`,
  inject: async ({ datacenters }, { virtual }) => {
    await Promise.all(datacenters.map((id) => virtual.datacenter(id).wipe()));
  },
  undo: ({ datacenters }) => ({ kind: "restart", datacenters, stopFirst: false }),
  losesDisk: true,
  draw: (draw) => ({ kind: kind.value, datacenters: [draw.datacenter()] }),
  simulate: { durationMs: [1, 10_000] },
});
