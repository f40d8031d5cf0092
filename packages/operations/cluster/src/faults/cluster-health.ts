// When the simulated cluster tolerates a lost disk or a change of voters: one at a time.
//
// A voter that lost its disk cannot vote until it has caught up. A second such voter, or a configuration change that needs its vote,
// would leave no quorum.
import type { DatacenterId } from "@kvorum/base";
import type { ReplicaStatus } from "@kvorum/replica";
import { VOTERS_TO_LOSE_ONE_MIN } from "../limits.ts";
import type { SimControls } from "./fault-controls.ts";

/** Every node is up, has recovered, and has the same committed configuration in the same epoch. */
export function isHealthy(cluster: SimControls): boolean {
  const statuses = cluster.replicas.map(({ status }) => status);
  const views = new Set(
    statuses.map(({ configuration, epoch }) => `${epoch} ${configuration.voters.toSorted().join()}`),
  );
  return (
    areAllUp(cluster) &&
    views.size === 1 &&
    statuses.every((status) => hasRecovered(status) && isConfigurationCommitted(status))
  );
}

export function areAllUp({ replicas, datacenters }: SimControls): boolean {
  return (
    replicas.length === datacenters.length &&
    datacenters.every(({ process, isDiskBroken }) => process?.isPaused === false && !isDiskBroken)
  );
}

export function isConfigurationCommitted({ configuration, configurationIndex, commitIndex }: ReplicaStatus): boolean {
  return configuration.outgoing.length === 0 && configurationIndex <= commitIndex;
}

/** A wiped voter may be a learner for a while before its recovery starts. */
export function hasRecovered(
  status: Pick<ReplicaStatus, "datacenter" | "role" | "isRecovering" | "configuration"> & { appliedIndex: number },
): boolean {
  const { datacenter, role, isRecovering, appliedIndex, configuration } = status;
  return !isRecovering && appliedIndex > 0 && configuration.voters.includes(datacenter) === (role !== "learner");
}

/** A node that is down may know of voters that the others do not, so all must be up. */
export function toleratesDiskLoss(cluster: SimControls, id: DatacenterId): boolean {
  const configurations = cluster.replicas.map(({ status }) => status.configuration);
  return configurations.some(({ voters, outgoing }) => voters.includes(id) || outgoing.includes(id))
    ? isHealthy(cluster) && configurations.every(({ voters }) => voters.length >= VOTERS_TO_LOSE_ONE_MIN)
    : configurations.length === cluster.datacenters.length && cluster.datacenters.every(({ isRotten }) => !isRotten);
}
