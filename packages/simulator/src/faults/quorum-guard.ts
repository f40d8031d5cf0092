// What a cluster can bear: lost disks and changes of the voters are each survivable, one at a time.
//
// A voter that lost its disk asks all the others what it may have promised; until it has caught up it has no
// vote. A second one like it, or a change of the voters that needs the vote it does not have, would take more than a majority.
import type { DatacenterId } from "@kvorum/base";
import type { ReplicaStatus } from "@kvorum/replica";
import type { World } from "../world/world.ts";

/** Fewer voters than these have no majority without the one that is lost. */
const VOTERS_MIN = 3;

/** Every datacenter is up, sees, has its disk, and goes by one committed configuration of one epoch. */
export function isClusterWell(world: World): boolean {
  const statuses = world.cluster.replicas.map(({ status }) => status);
  return (
    isEverybodyUp(world) &&
    statuses.every((status) => isSettled(status)) &&
    new Set(statuses.map(({ configuration, epoch }) => `${epoch} ${configuration.voters.toSorted().join()}`)).size === 1
  );
}

/** Every datacenter runs, and has its disk. */
export function isEverybodyUp({ cluster: { replicas, datacenters } }: World): boolean {
  const isUp = datacenters.every(({ process, isDiskBroken }) => process?.isPaused === false && !isDiskBroken);
  return isUp && replicas.length === datacenters.length;
}

/** Who votes is committed, and no change of it is half done. */
export function isConfigurationSettled({ configuration, configurationIndex, commitIndex }: ReplicaStatus): boolean {
  return configuration.outgoing.length === 0 && configurationIndex <= commitIndex;
}

/** Whether nothing but progress is lost if this datacenter loses its disk now. Who votes, only those can tell who are up. */
export function mayLoseDisk(world: World, id: DatacenterId): boolean {
  const configurations = world.cluster.replicas.map(({ status }) => status.configuration);
  const hasVote = configurations.some(({ voters, outgoing }) => voters.includes(id) || outgoing.includes(id));
  const areAllThere = configurations.length === world.cluster.datacenters.length;
  return hasVote
    ? isClusterWell(world) && configurations.every(({ voters }) => voters.length >= VOTERS_MIN)
    : areAllThere && world.cluster.datacenters.every(({ isRotten }) => !isRotten);
}

/** One who lost its disk may be a learner for a while before it is a voter that wins back what it had. */
function isSettled(status: ReplicaStatus): boolean {
  const { datacenter, role, isRecovering, appliedIndex, configuration } = status;
  return (
    !isRecovering &&
    appliedIndex > 0 &&
    isConfigurationSettled(status) &&
    configuration.voters.includes(datacenter) === (role !== "learner")
  );
}
