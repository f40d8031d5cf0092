// The primary region moves and nothing is lost: the target region's datacenters become voters, one of them takes leadership,
// the old voters become learners. Each step is a committed configuration; the order is @kvorum/replica's.
import { createEpoch, createLogIndex, createTerm, type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import { findLeader, type MemberStatus, nextRegionMove } from "@kvorum/replica";
import type { ClusterNodeStatus, Run } from "../cluster.ts";
import { findNewest } from "./find-newest.ts";
import type { Operator } from "./operator.ts";
import { type NextStep, reconcile } from "./reconcile.ts";

export interface RegionMove {
  readonly region: Region;
  /** According to the operator's file. They count until the log has the regions. */
  readonly members: readonly { readonly datacenter: DatacenterId; readonly region: Region }[];
}

/** Returns when a datacenter of the region leads and the old voters are learners. @throws KvorumError as reconcile does */
export function moveRegion(operator: Operator, { region, members }: RegionMove, run: Run): Promise<void> {
  const next = (statuses: readonly ClusterNodeStatus[]): NextStep => {
    const logged = findNewest(statuses)?.members ?? [];
    return nextRegionMove(region, logged.length > 0 ? logged : members, statuses.map(memberStatusFrom));
  };
  return reconcile(operator, next, run);
}

/** Converts a node's wire status for the membership rules of @kvorum/replica. */
export function memberStatusFrom(status: ClusterNodeStatus): MemberStatus {
  const { datacenter, region, role, configuration } = status;
  return {
    datacenter,
    region,
    role,
    epoch: createEpoch(status.epoch),
    term: createTerm(status.term),
    commitIndex: createLogIndex(status.commitIndex),
    lastIndex: createLogIndex(status.lastIndex),
    configuration,
    configurationIndex: createLogIndex(status.configurationIndex),
  };
}

/** @throws KvorumError no_leader — without a leader the region cannot move without data loss */
export function mustFindLeaderToMove(statuses: readonly ClusterNodeStatus[], toRegion: Region): ClusterNodeStatus {
  const leader = findLeader(statuses);
  if (leader === undefined) {
    throw new KvorumError("no_leader", `there is no leader, so ${toRegion} cannot be brought up to date`, {
      remedy:
        "an election takes less than 5 s; if the primary region is lost, kvorum doctor with --cluster prints the failover --force command for this cluster",
    });
  }
  return leader;
}
