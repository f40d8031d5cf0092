// Records the new voters after a failover, for nodes that start with an empty disk.
import type { Region } from "@kvorum/base";
import type { Configuration } from "@kvorum/raft";
import type { ClusterRecord } from "../cluster-record.ts";
import { withConfiguration } from "../membership.ts";

export async function recordPrimaryRegion(
  record: ClusterRecord,
  primaryRegion: Region,
  configuration: Configuration,
): Promise<void> {
  const topology = { ...record.topology, primaryRegion };
  await record.site.saveMembership(withConfiguration({ ...record, topology }, configuration));
}
