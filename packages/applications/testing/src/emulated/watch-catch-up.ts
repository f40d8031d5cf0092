// The condition of a test's caughtUp(). Under periodic writes a delayed replica always holds some entry. So the target is fixed at the
// moment at which a cluster without a delay would have caught up: when every replica has applied, or holds, all committed entries.
import type { DatacenterId } from "@kvorum/base";
import { caughtUpIndexOf, findLeader, hasDelayBegun, isApplyPaused, type ReplicaStatus } from "@kvorum/replica";
import type { SimCluster } from "@kvorum/sim-cluster";

/** @returns a function to poll: the datacenters that are still waited for, or undefined while no leader knows what is committed */
export function watchCatchUp(cluster: SimCluster): () => readonly DatacenterId[] | undefined {
  let target: Pick<ReplicaStatus, "epoch" | "commitIndex"> | undefined;
  return () => {
    const { statuses, network } = cluster;
    const leader = findLeader(statuses);
    if (leader === undefined || !knowsAllCommits(cluster, leader)) {
      return undefined;
    }
    const awaited = statuses.filter((it) => it.role !== "learner" || !network.isShippingPaused(it.region));
    // After a failover, a former voter has no delay until it has become a learner.
    const isDelaying = (it: ReplicaStatus): boolean =>
      it.role === "learner"
        ? hasDelayBegun(it)
        : leader.configuration.voters.includes(it.datacenter) || !cluster.datacenter(it.datacenter).hasDelay;
    // A replica that is cut off cannot prove its age, which its delay begins with.
    const isReady = (it: ReplicaStatus): boolean =>
      it.diverged !== null ||
      it.removal !== null ||
      (it.epoch === leader.epoch &&
        it.whyUnreadable === null &&
        (isDelaying(it) || network.isCutOff(leader.datacenter, it.datacenter)));
    // A pause holds entries only once the replica serves reads, so that is still waited for.
    const findBehind = (hasReached: (it: ReplicaStatus) => boolean): readonly DatacenterId[] =>
      awaited.flatMap((it) => (isReady(it) && (isApplyPaused(it) || hasReached(it)) ? [] : it.datacenter));
    if (target?.epoch !== leader.epoch) {
      const behind = findBehind((it) => caughtUpIndexOf(it) >= leader.commitIndex);
      if (behind.length > 0) {
        return behind;
      }
      target = leader;
    }
    const { commitIndex } = target;
    return findBehind(({ appliedIndex }) => appliedIndex >= commitIndex);
  };
}

/** A new leader does once it has committed an entry of its own term (Raft thesis §6.4). One that is not on its disk yet is its own. */
function knowsAllCommits(cluster: SimCluster, { datacenter, commitIndex, term }: ReplicaStatus): boolean {
  return (cluster.datacenter(datacenter).process?.stores.log.termAt(commitIndex) ?? term) === term;
}
