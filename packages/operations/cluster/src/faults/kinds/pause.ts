// Freezes processes, like a long garbage collection or a stuck host.
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { datacenters, resolveTarget, subjectText, target } from "../targets.ts";

const kind = z.literal("pause");

export const pause = defineFault({
  action: z.strictObject({ kind, datacenters }),
  step: z
    .strictObject({ kind, target })
    .describe("Freezes the target's processes. If the step sets `for`, they resume after that time."),
  resolve: (step, places) => resolveTarget(step, places),
  needs: ["pause"],
  describe: ({ datacenters }) => `${subjectText(datacenters)} paused`,
  inject: ({ datacenters }, controls) => controls.pause(datacenters),
  undo: ({ datacenters }) => ({ kind: "resume", datacenters }),
  draw: (draw) => ({ kind: kind.value, datacenters: [draw.datacenter()] }),
  simulate: { durationMs: [50, 12_000] },
});
