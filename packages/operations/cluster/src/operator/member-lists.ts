// Compares the member lists that the nodes report.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { type Configuration, membersOf } from "@kvorum/raft";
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
