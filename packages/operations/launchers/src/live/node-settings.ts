// A cluster's start settings, passed to every node on each start.
import { formatBytes, formatExactMs } from "@kvorum/base";
import { z } from "zod";

export const nodeSettingsSchema = z.object({
  /** How strong reads are confirmed: by a round to a majority of voters, or by the leader's lease. */
  reads: z.enum(["read_index", "lease"]).exactOptional(),
  /** How long the primary region serves without hearing a majority of regions; 0: the region lease is off. */
  regionLeaseMs: z.number().int().exactOptional(),
  /** In-flight client operations that a node accepts before it rejects more. */
  operationsOpenMax: z.number().int().exactOptional(),
  pauseTimers: z.boolean().exactOptional(),
  /** Log retained for learners that are offline. */
  logKeptBytes: z.number().int().exactOptional(),
});

/** Omitted settings use the defaults of packages/node. */
export type NodeSettings = Readonly<z.output<typeof nodeSettingsSchema>>;

/** Those that were given, as sentences without a full stop. */
export function describeNodeSettings(settings: NodeSettings): readonly string[] {
  const { reads, regionLeaseMs, operationsOpenMax, pauseTimers, logKeptBytes } = settings;
  return [
    reads === "lease" && "strong reads use the leader's lease",
    regionLeaseMs !== undefined && `the region lease is ${regionLeaseMs === 0 ? "off" : formatExactMs(regionLeaseMs)}`,
    operationsOpenMax !== undefined && `a node accepts ${operationsOpenMax} operations in flight`,
    pauseTimers === true && "expiry and queue delivery are paused",
    logKeptBytes !== undefined && `a node keeps ${formatBytes(logKeptBytes)} of its log`,
  ].filter((text) => text !== false);
}
