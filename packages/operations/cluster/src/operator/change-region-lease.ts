// Changes the region lease in the log. A member that missed the change could wait for too short a lease in a forced failover, so the
// leader refuses it unless it hears every member, and this returns only when all have it.
import { membersOf } from "@kvorum/raft";
import { findLeader } from "@kvorum/replica";
import type { ClusterNodeStatus, Run } from "../cluster.ts";
import type { Operator } from "./operator.ts";
import { type NextStep, reconcile } from "./reconcile.ts";

/** Precondition: the log has a lease. @throws KvorumError expectation_failed — a member is down; or as reconcile does */
export function changeRegionLease(operator: Operator, regionLeaseMs: number, run: Run): Promise<void> {
  const next = (statuses: readonly ClusterNodeStatus[]): NextStep => {
    const leader = findLeader(statuses);
    if (leader === undefined) {
      return { kind: "wait", why: "waiting for a leader" };
    }
    const { datacenter, configuration: from } = leader;
    if (leader.loggedLeaseMs !== regionLeaseMs) {
      const { voters, learners } = from;
      return {
        kind: "ask",
        datacenter,
        request: { kind: "change_configuration", voters, learners, from, regionLeaseMs },
      };
    }
    // A voter reports the lease of an entry that it has not applied yet.
    const updated = statuses.filter(
      (it) => it.loggedLeaseMs === regionLeaseMs && it.appliedIndex >= leader.configurationIndex,
    );
    const behind = membersOf(from).filter((name) => !updated.some((it) => it.datacenter === name));
    return behind.length === 0
      ? { kind: "done" }
      : { kind: "wait", why: `${behind.join(", ")} have not yet applied the region lease` };
  };
  return reconcile(operator, next, run);
}
