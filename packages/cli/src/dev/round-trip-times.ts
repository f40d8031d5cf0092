// The round-trip times of a cluster's emulated WAN, from which the profile estimates the regions that were not visited.
import { type ClusterRecord, LiveCluster } from "@kvorum/cluster";
import type { ProfilerOptions } from "@kvorum/profile/profiler";
import { createLatencyMatrix } from "@kvorum/wan";

/** Without the emulated WAN, the times are unknown. */
export async function roundTripTimesOf(
  record: ClusterRecord,
): Promise<NonNullable<ProfilerOptions["findRoundTripTimes"]>> {
  await using cluster = new LiveCluster(record);
  const { enabled } = await cluster.links().catch(() => ({ enabled: false }));
  const { regions } = record.topology;
  const matrix = createLatencyMatrix(record.topology);
  const nearestMs = (client: string, servers: typeof regions): number =>
    Math.min(
      ...servers
        .flatMap(({ datacenters }) => datacenters)
        .flatMap((datacenter) => matrix.findRttMs(client, datacenter) ?? []),
    );
  return (client, primaryRegion) => {
    const primaryMs = nearestMs(
      client,
      regions.filter(({ region }) => region === primaryRegion),
    );
    return enabled && Number.isFinite(primaryMs) ? { primaryMs, nearestMs: nearestMs(client, regions) } : undefined;
  };
}
