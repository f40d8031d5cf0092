// Resolves the regions and places in a command's arguments.
import { KvorumError, type Region } from "@kvorum/base";
import { requirePlace } from "@kvorum/cluster";
import { ClusterConnections, type ClusterRecord, type DatacenterRecord, datacentersAt } from "@kvorum/launchers";
import { findLeader } from "@kvorum/replica";
import { placeSuggestion, regionCodeOf } from "@kvorum/wan";

/** @throws KvorumError invalid_argument — unknown region; the message suggests a match, or lists the regions */
export function mustBeRegion(name: string, known: readonly Region[]): Region {
  const region = known.find((candidate) => candidate === name);
  if (region === undefined) {
    throw new KvorumError("invalid_argument", `no region ${JSON.stringify(name)}; ${placeSuggestion(name, known)}`);
  }
  return region;
}

/** The datacenters of a region, or the one of that name. @throws KvorumError invalid_argument — unknown name */
export function mustFindDatacentersAt(record: ClusterRecord, name: string): readonly DatacenterRecord[] {
  const { datacenters } = record;
  requirePlace(name, [...new Set(datacenters.map((it) => it.region)), ...datacenters.map((it) => it.datacenter)]);
  return datacentersAt(record, name);
}

/**
 * The place of a new fault: as regionCodeOf, or the datacenter that is the `leader` now.
 * @throws KvorumError no_leader, unreachable
 */
export async function resolveFaultPlace(record: ClusterRecord, name: string): Promise<string> {
  if (name !== "leader" || datacentersAt(record, name).length > 0) {
    return regionCodeOf(record.topology, name);
  }
  using connections = new ClusterConnections(record);
  const leader = findLeader(await connections.awaitLeaderStatuses());
  if (leader === undefined) {
    throw new KvorumError("no_leader", "cannot inject the fault at the leader: no reachable voter is the leader", {
      remedy: "kvorum doctor shows why; or name a datacenter",
    });
  }
  return leader.datacenter;
}
