// Flushes of the log fail without warning. The process exits at the first failure, and leaves a torn write.
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { datacenters } from "../targets.ts";

const kind = z.literal("write-error");

export const writeError = defineFault({
  action: z.strictObject({ kind, datacenters }),
  needs: ["simulator", "virtual"],
  describe: ({ datacenters }) => `disk writes fail at ${datacenters.join(", ")}`,
  inject: ({ datacenters }, { virtual }, { onHeal }) => {
    for (const node of datacenters.map((id) => virtual.datacenter(id))) {
      node.setDiskFull(true);
      onHeal(() => node.setDiskFull(false));
      onHeal(() => node.start());
    }
  },
  hasCleanup: true,
  draw: (draw) => ({ kind: kind.value, datacenters: [draw.datacenter()] }),
  simulate: { durationMs: [200, 8_000] },
});
