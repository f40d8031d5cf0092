// Compares the member lists that the nodes report.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { type Configuration, membersOf } from "@kvorum/raft";
import { isLeaseNeeded, majorityOfRegions, REGION_LEASE_MS_DEFAULT } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { findNewest } from "./find-newest.ts";

/** The members whose configuration names other datacenters than the newest one does. */
export function findOtherMemberLists(statuses: readonly ClusterNodeStatus[]): readonly DatacenterId[] {
  const members = membersOf(configurationFrom(statuses)).toSorted();
  return respondingMembers(statuses)
    .filter(({ configuration }) => membersOf(configuration).toSorted().join() !== members.join())
    .map(({ datacenter }) => datacenter);
}

export function respondingMembers(statuses: readonly ClusterNodeStatus[]): readonly ClusterNodeStatus[] {
  const members = membersOf(configurationFrom(statuses));
  return statuses.filter(({ datacenter, diverged }) => members.includes(datacenter) && diverged === null);
}

/** @throws KvorumError unreachable — no node answers */
export function configurationFrom(statuses: readonly ClusterNodeStatus[]): Configuration {
  const newest = findNewest(statuses);
  if (newest === undefined) {
    throw new KvorumError("unreachable", "no node answers: the membership is unknown");
  }
  return newest.configuration;
}

/** The duration of the region lease that a node uses. Undefined if neither its log nor its status has it. */
export function findRegionLeaseMs({ loggedLeaseMs, runtime }: ClusterNodeStatus): number | undefined {
  return loggedLeaseMs ?? runtime?.regionLeaseMs;
}

/** Whether the cluster needs a region lease, and these datacenters are in too few regions to grant it. */
export function lacksLeaseMajority(newest: ClusterNodeStatus, present: readonly DatacenterId[]): boolean {
  const { members } = newest;
  const regions = new Set(members.filter(({ datacenter }) => present.includes(datacenter)).map(({ region }) => region));
  return (
    isLeaseNeeded(members, findRegionLeaseMs(newest) ?? REGION_LEASE_MS_DEFAULT) &&
    regions.size < majorityOfRegions(members)
  );
}
