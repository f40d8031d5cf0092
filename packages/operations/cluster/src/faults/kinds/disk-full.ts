// Uses up the free space of disks. Their nodes stop writing and keep serving reads.
import { MEMORY_MARGIN_BYTES } from "@kvorum/storage";
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { datacenters, resolveTarget, subjectText, target } from "../targets.ts";

const kind = z.literal("disk-full");

export const diskFull = defineFault({
  action: z.strictObject({ kind, datacenters, freeBytes: z.int().min(0).nullable() }),
  step: z
    .strictObject({ kind, target })
    .describe("Fills the target's disks. If the step sets `for`, the space is freed after that time."),
  resolve: (step, places) => ({ ...resolveTarget(step, places), freeBytes: 0 }),
  needs: ["fillDisks"],
  describe: ({ datacenters, freeBytes }) =>
    `${subjectText(datacenters)} ${freeBytes === null ? "no longer " : ""}out of disk space`,
  inject: ({ datacenters, freeBytes }, { fillDisks }) => fillDisks(datacenters, freeBytes),
  undo: (action) => (action.freeBytes === null ? null : { ...action, freeBytes: null }),
  draw: (draw) => ({
    kind: kind.value,
    datacenters: [draw.datacenter()],
    freeBytes: draw.isExtreme ? draw.between(100, 2 * MEMORY_MARGIN_BYTES) - 100 : 0,
  }),
  simulate: { durationMs: [200, 8_000] },
});
