// The cluster's regions according to its log, and what to do when a majority of them is lost.
import type { Region } from "@kvorum/base";
import { findLeader, REGION_LEASE_REGIONS_MIN } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { findNewest } from "../operator/find-newest.ts";
import { findRegionLeaseMs, lacksLeaseMajority } from "../operator/member-lists.ts";
import { removalSteps } from "./takeover.ts";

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

/** A leader gets no lease while most regions are down. @returns how it can write again without them; null if a majority responds, or no leader */
export function lostMajorityAdvice(nodes: readonly ClusterNodeStatus[], clusterFlag: string): string | null {
  const newest = findNewest(nodes);
  const responding = nodes.map(({ datacenter }) => datacenter);
  if (newest?.removal !== null || findLeader(nodes) === undefined || !lacksLeaseMajority(newest, responding)) {
    return null;
  }
  const up = regionsOf(newest.members.filter(({ datacenter }) => responding.includes(datacenter)));
  const lost = newest.members.filter(({ region }) => !up.includes(region));
  const steps = removalSteps(
    lost.map(({ datacenter }) => datacenter),
    clusterFlag,
  );
  return (
    `no majority of the regions responds. Restore ${regionsOf(lost).join(" or ")}; or, if they are certainly down and stay down, ${steps}. ` +
    "If they still run, they can take over, and two leaders may acknowledge writes"
  );
}

function regionsOf(members: readonly { readonly region: Region }[]): readonly Region[] {
  return [...new Set(members.map(({ region }) => region))];
}
