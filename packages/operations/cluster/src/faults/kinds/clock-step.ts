// Offsets wall clocks; 0 corrects them. A real process is restarted for it.
import { z } from "zod";
import { CLOCK_STEP_MS_MAX } from "../../limits.ts";
import { defineFault } from "../fault-kind.ts";
import { datacenters, resolveTarget, target } from "../targets.ts";

const kind = z.literal("clock-step");
const stepMs = z
  .int()
  .min(-CLOCK_STEP_MS_MAX)
  .max(CLOCK_STEP_MS_MAX)
  .describe("the offset; negative: the clock is behind");

export const clockStep = defineFault({
  action: z.strictObject({ kind, datacenters, stepMs }),
  step: z
    .strictObject({ kind, target, stepMs })
    .describe("Offsets the target's wall clocks by `stepMs`. If the step sets `for`, they reset after that time."),
  resolve: (step, places) => resolveTarget(step, places),
  needs: ["setWallOffset"],
  describe: ({ datacenters, stepMs }) => `the wall clock at ${datacenters.join(", ")} is off by ${stepMs} ms`,
  detail: ({ stepMs }) => `by ${stepMs} ms`,
  inject: ({ datacenters, stepMs }, { setWallOffset }) => setWallOffset(datacenters, stepMs),
  undo: (action) => (action.stepMs === 0 ? null : { ...action, stepMs: 0 }),
  draw: (draw) => ({
    kind: kind.value,
    datacenters: [draw.datacenter()],
    stepMs: (draw.chance(0.5) ? -1 : 1) * draw.between(10, 60_000),
  }),
  simulate: { durationMs: [500, 20_000] },
});
