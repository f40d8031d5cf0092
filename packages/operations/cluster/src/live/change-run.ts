// One membership change made by a command.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { type Configuration, membersOf } from "@kvorum/raft";
import { type DesiredConfiguration, nextConfigurationMove } from "@kvorum/replica";
import type { ClusterNodeStatus, Run } from "../cluster.ts";
import { findNewest } from "../operator/find-newest.ts";
import { memberStatusFrom } from "../operator/move-region.ts";
import { type NextStep, reconcile } from "../operator/reconcile.ts";
import { ClusterConnections } from "./cluster-connections.ts";
import type { ClusterRecord } from "./cluster-record.ts";
import { withConfiguration } from "./membership.ts";

export interface ChangeRun extends Run {
  readonly record: ClusterRecord;
}

/**
 * Applies the configuration that `want` derives from the current one, and records it for nodes that start later.
 * @throws KvorumError unreachable, deadline_exceeded — as reconcile does
 */
export async function changeConfiguration(
  run: ChangeRun,
  want: (present: Configuration) => DesiredConfiguration,
): Promise<ClusterRecord> {
  using connections = new ClusterConnections(run.record);
  const wanted = want(configurationFrom(await connections.mustGetStatuses()));
  const next = (statuses: readonly ClusterNodeStatus[]): NextStep =>
    nextConfigurationMove(wanted, statuses.map(memberStatusFrom));
  await reconcile(connections, next, run);
  const changed = withConfiguration(run.record, { ...wanted, outgoing: [] });
  await changed.site.saveMembership(changed);
  return changed;
}

/** Waits until every member that responds has the leader's member list, which a forced failover will count on. @returns those members */
export async function awaitMembersAgreed(run: ChangeRun): Promise<readonly DatacenterId[]> {
  let agreed: readonly DatacenterId[] = [];
  using connections = new ClusterConnections(run.record);
  const next = (statuses: readonly ClusterNodeStatus[]): NextStep => {
    agreed = respondingMembers(statuses).map(({ datacenter }) => datacenter);
    const behind = findOtherMemberLists(statuses);
    return behind.length === 0
      ? { kind: "done" }
      : { kind: "wait", why: `${behind.join(", ")} have not yet applied the change of members` };
  };
  await reconcile(connections, next, run);
  return agreed;
}

/** The members whose configuration names other datacenters than the newest one does. */
export function findOtherMemberLists(statuses: readonly ClusterNodeStatus[]): readonly DatacenterId[] {
  const members = membersOf(configurationFrom(statuses)).toSorted();
  return respondingMembers(statuses)
    .filter(({ configuration }) => membersOf(configuration).toSorted().join() !== members.join())
    .map(({ datacenter }) => datacenter);
}

function respondingMembers(statuses: readonly ClusterNodeStatus[]): readonly ClusterNodeStatus[] {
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

export function without(ids: readonly DatacenterId[], gone: DatacenterId): readonly DatacenterId[] {
  return ids.filter((id) => id !== gone);
}
