// The cluster's regions according to its log, and what to do when a majority of them is lost.
import type { Region } from "@kvorum/base";
import { findLeader, REGION_LEASE_REGIONS_MIN } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { findNewest } from "../operator/find-newest.ts";
import { findRegionLeaseMs, lacksLeaseMajority } from "../operator/member-lists.ts";

/**
 * Whether there is no region lease, so that a forced failover needs the operator to assert that the primary region is down.
 * @param regionsInFile counts until the log has the regions
 */
export function needsPrimaryDown(nodes: readonly ClusterNodeStatus[], regionsInFile: number): boolean {
  const regions = regionsOf(findNewest(nodes)?.members ?? []).length || regionsInFile;
  return (
    regions < REGION_LEASE_REGIONS_MIN ||
    nodes.some((node) => (findNewest(nodes)?.loggedLeaseMs ?? findRegionLeaseMs(node)) === 0)
  );
}

/** No region can get the lease while most regions are down. @returns how to write again without them; null if a majority responds */
export function lostMajorityAdvice(nodes: readonly ClusterNodeStatus[], clusterFlag: string): string | null {
  const newest = findNewest(nodes);
  const members = newest?.members ?? [];
  const up = regionsOf(members.filter(({ datacenter }) => nodes.some((node) => node.datacenter === datacenter)));
  const lost = members.filter(({ region }) => !up.includes(region));
  if (
    newest?.removal !== null ||
    !lacksLeaseMajority(
      newest,
      nodes.map(({ datacenter }) => datacenter),
    )
  ) {
    return null;
  }
  const condition = `no majority of the regions responds. Restore ${regionsOf(lost).join(" or ")}; or, if they are certainly down and stay down`;
  const names = lost.map(({ datacenter }) => datacenter).join(", ");
  const remove = `run kvorum datacenter remove NAME --force${clusterFlag} for each of ${names}`;
  if (findLeader(nodes) !== undefined) {
    return `${condition}, ${remove}`;
  }
  if (newest.region === newest.primaryRegion) {
    return null; // its voters must elect a leader first
  }
  return (
    `${condition}: run kvorum failover --to ${newest.region} --force --primary-down${clusterFlag}, and then ${remove}. ` +
    "The failover loses the writes that were not yet replicated"
  );
}

function regionsOf(members: readonly { readonly region: Region }[]): readonly Region[] {
  return [...new Set(members.map(({ region }) => region))];
}
