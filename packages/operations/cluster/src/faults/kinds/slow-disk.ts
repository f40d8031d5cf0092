// Delays every flush. A null delay removes the fault.
//
// A write that starts a new log file needs several flushes, and is delayed by each. A node that shuts down is not delayed.

import { FLUSH_DELAY_MS_MAX } from "@kvorum/storage";
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { datacenters, resolveTarget, target } from "../targets.ts";

const kind = z.literal("slow-disk");
const flushMs = z.number().max(FLUSH_DELAY_MS_MAX);

export const slowDisk = defineFault({
  action: z.strictObject({ kind, datacenters, flushMs: flushMs.min(0).nullable() }),
  step: z
    .strictObject({ kind, target, flushMs: flushMs.gt(0).describe("the added delay of each flush") })
    .describe("Delays every disk flush by `flushMs`."),
  resolve: (step, places) => resolveTarget(step, places),
  needs: ["slowDisks"],
  describe: ({ datacenters, flushMs }) => `a flush at ${datacenters.join(", ")} takes ${flushMs ?? 0} ms longer`,
  detail: ({ flushMs }) => `every flush ${flushMs ?? 0} ms longer`,
  inject: ({ datacenters, flushMs }, { slowDisks }) => slowDisks(datacenters, flushMs ?? 0),
  undo: (action) => (action.flushMs === null ? null : { ...action, flushMs: null }),
  draw: (draw) => ({
    kind: kind.value,
    datacenters: [draw.datacenter()],
    flushMs: draw.isExtreme ? draw.between(5, 2_000) : draw.between(10, 200),
  }),
  simulate: { durationMs: [200, 10_000] },
});
