// A minute of writes and reads in every region, so that the charts of an idle cluster have something to show.
import type { Cluster, ClusterKv } from "@kvorum/cluster";
import type { OperationKind } from "../protocol/update.ts";
import type { Clients } from "./clients.ts";
import type { Latencies } from "./latencies.ts";
import { LIGHT_TRAFFIC, OPERATION_MS_MAX } from "./limits.ts";

interface TrafficParts {
  readonly cluster: Cluster;
  readonly clients: Clients;
  readonly latencies: Latencies;
}

const KEY = ["kvorum-console-traffic"];
/** The key expires, since the two clients share its database. */
const OPERATIONS: readonly (readonly [OperationKind, (kv: ClusterKv) => Promise<unknown>])[] = [
  ["write", (kv) => kv.set(KEY, true, { expireIn: LIGHT_TRAFFIC.durationMs })],
  ["eventual_read", (kv) => kv.get(KEY, { consistency: "eventual" })],
];

/** Continues through faults: a failed operation leaves a gap in the chart. Never rejects. */
export async function runLightTraffic(
  { cluster, clients, latencies }: TrafficParts,
  signal: AbortSignal,
): Promise<void> {
  const { clock, topology } = cluster;
  const endMs = clock.nowMs() + LIGHT_TRAFFIC.durationMs;
  const runIn = async (region: string): Promise<void> => {
    const round = async (kv: ClusterKv): Promise<void> => {
      for (const [kind, operation] of OPERATIONS) {
        const startMs = clock.nowMs();
        await operation(kv);
        latencies.note(region, kind, clock.nowMs() - startMs);
      }
    };
    while (!signal.aborted && clock.nowMs() < endMs) {
      const nextMs = clock.nowMs() + LIGHT_TRAFFIC.everyMs;
      await clients.use({ name: `traffic in ${region}`, region, timeoutMs: OPERATION_MS_MAX }, round).catch(() => {});
      await clock.sleepUntil(nextMs, signal);
    }
  };
  await Promise.all(topology.regions.map(({ region }) => runIn(region)));
}
