// The path of one write: from its client to the disks that make it durable, and back.
import type { Cluster } from "@kvorum/cluster";
import { type Acknowledgement, indexOf, type PlaceTrace, tracesOf } from "@kvorum/scenario";
import type { Leg } from "../protocol/update.ts";
import { TRACE_MS_MAX } from "./limits.ts";
import { responsesWithin } from "./responses-within.ts";

/** Collects the write's traces from the datacenters that respond. Never rejects. */
export async function traceWrite(
  { nodes, clock }: Pick<Cluster, "nodes" | "clock">,
  { versionstamp, sentAtMs }: Acknowledgement,
): Promise<readonly PlaceTrace[]> {
  const index = indexOf(versionstamp);
  const asked = nodes.map(async (node) => {
    const traces = tracesOf([await node.traceEntries([index])], index);
    // An earlier trace is that of an entry which this one has replaced in a failover.
    const sinceMs = sentAtMs - (node.findClock?.()?.errorMs ?? 0);
    return traces.filter(
      (trace) => (trace.appendedAtMs ?? trace.receivedAtMs ?? trace.flushedAtMs ?? sinceMs) >= sinceMs,
    );
  });
  return (await responsesWithin(asked, { clock, waitMs: TRACE_MS_MAX })).flat();
}

/** Times are relative to `originMs`. Empty if the leader no longer has the write's trace. */
export function legsOfWrite(write: Acknowledgement, traces: readonly PlaceTrace[], originMs: number): readonly Leg[] {
  const leader = traces.find(({ appendedAtMs }) => appendedAtMs !== null);
  if (leader?.appendedAtMs == null || leader.committedAtMs === null) {
    return [];
  }
  const { datacenter, appendedAtMs, committedAtMs } = leader;
  const flushes = traces.flatMap((trace) =>
    trace !== leader && trace.flushedAtMs !== null && trace.flushedAtMs <= committedAtMs
      ? [{ voter: trace.datacenter, atMs: trace.flushedAtMs }]
      : [],
  );
  const [second] = flushes.toSorted((a, b) => a.atMs - b.atMs);
  const leg = (from: string, to: string, what: string, sentMs: number, arrivedMs: number): Leg => ({
    from,
    to,
    what,
    sentAtMs: sentMs - originMs,
    arrivedAtMs: arrivedMs - originMs,
  });
  return [
    leg(write.region, datacenter, "to the leader", write.sentAtMs, appendedAtMs),
    ...(second === undefined
      ? []
      : [
          leg(datacenter, second.voter, "to a second disk", appendedAtMs, second.atMs),
          leg(second.voter, datacenter, "it is durable there", second.atMs, committedAtMs),
        ]),
    leg(datacenter, write.region, "acknowledged", committedAtMs, write.ackedAtMs),
  ];
}
