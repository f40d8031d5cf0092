// Promotes a learner to a voter once it has caught up.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { findLeader } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { type NextStep, reconcile } from "../operator/reconcile.ts";
import { type ChangeRun, changeConfiguration, without } from "./change-run.ts";
import { ClusterConnections } from "./cluster-connections.ts";

/** Returns once the learner is a voter. */
export async function promoteDatacenter(run: ChangeRun, datacenter: DatacenterId): Promise<void> {
  await awaitCaughtUp(run, datacenter);
  await changeConfiguration(run, ({ voters, learners }) => ({
    voters: [...without(voters, datacenter), datacenter],
    learners: without(learners, datacenter),
  }));
}

/** Waits until it has applied what the leader had committed at the time of the call. */
export async function awaitCaughtUp(run: ChangeRun, datacenter: DatacenterId): Promise<void> {
  using connections = new ClusterConnections(run.record);
  const leading = findLeader(await connections.mustGetStatuses());
  if (leading === undefined) {
    throw new KvorumError("no_leader", `cannot verify that ${datacenter} has caught up: there is no leader`);
  }
  const next = (statuses: readonly ClusterNodeStatus[]): NextStep =>
    nextUntilApplied(statuses, datacenter, leading.commitIndex);
  await reconcile(connections, next, run);
}

export function nextUntilApplied(
  statuses: readonly ClusterNodeStatus[],
  datacenter: DatacenterId,
  targetIndex: number,
): NextStep {
  const status = statuses.find((candidate) => candidate.datacenter === datacenter);
  // A removed member that returns may have applied more entries than the cluster, on an abandoned branch.
  if (status?.removal === null && status.appliedIndex >= targetIndex) {
    return { kind: "done" };
  }
  const reached = status === undefined ? "it does not answer yet" : `entry ${status.appliedIndex} of ${targetIndex}`;
  return { kind: "wait", why: `${datacenter} catches up: ${reached}` };
}
