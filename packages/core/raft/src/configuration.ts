// Cluster membership as recorded in the log. A configuration is an ordinary entry, and takes effect as soon as it is in
// a voter's log, committed or not (Raft §6).
//
// A change goes through a joint configuration, in which both voter sets must agree, so that two majorities can never
// decide independently. Single-server changes are unsafe as first published.
import { assert, type DatacenterId, type Region, VOTERS_MAX } from "@kvorum/base";

export interface Member {
  readonly datacenter: DatacenterId;
  readonly region: Region;
}

/**
 * Immutable. Invariants: voters, outgoing and learners each have no duplicates; none of `voters` is a learner. A node
 * that is both outgoing and a learner votes until the change is complete.
 */
export interface Configuration {
  /** The voters; in a joint configuration, the incoming voters. */
  readonly voters: readonly DatacenterId[];
  /** The outgoing voters during a change: their majority is also required. Otherwise empty. */
  readonly outgoing: readonly DatacenterId[];
  /** Non-voting members once the change is done. Raft only carries them; leases, claims and the operator use them. */
  readonly learners: readonly DatacenterId[];
  /**
   * Every voter and learner with its region, which Raft also only carries. Absent before the first entry, and in a cluster of
   * release 0.4.0 or earlier until all its members are upgraded.
   */
  readonly members?: readonly Member[] | undefined;
  /** The duration of the region lease; 0: off. Raft only carries it. Absent until every member runs release 0.6.0 or later. */
  readonly regionLeaseMs?: number | undefined;
}

/** The target of a membership change. */
export type Membership = Pick<Configuration, "voters" | "learners" | "members" | "regionLeaseMs">;

/** @throws KvorumError invariant_broken — no voters, too many, a duplicate, or a voter that is also a learner */
export function createConfiguration(configuration: Configuration): Configuration {
  const problem = findConfigurationProblem(configuration);
  assert(problem === undefined, `a configuration ${problem}`);
  return configuration;
}

/** Why the configuration is invalid, as the end of a sentence; undefined if it is valid. */
export function findConfigurationProblem(configuration: Configuration): string | undefined {
  const { voters, outgoing, learners, members } = configuration;
  if (voters.length === 0) {
    return "needs a voter";
  }
  if (Math.max(voters.length, outgoing.length) > VOTERS_MAX) {
    return `has at most ${VOTERS_MAX} voters, found ${voters.length}, outgoing ${outgoing.length}`;
  }
  for (const names of [voters, outgoing, learners]) {
    if (new Set(names).size !== names.length) {
      return `has distinct datacenters, found ${names.join(", ")}`;
    }
  }
  const placed = members?.map(({ datacenter }) => datacenter).toSorted();
  if (placed !== undefined && placed.join() !== membersOf(configuration).toSorted().join()) {
    return `has one region for each member, found regions for ${placed.join(", ")}`;
  }
  const both = voters.find((voter) => learners.includes(voter));
  return both === undefined ? undefined : `has no voter that is a learner, found ${both}`;
}

export function isJoint(configuration: Configuration): boolean {
  return configuration.outgoing.length > 0;
}

/** The voter sets that each need their own majority: two in a joint configuration. */
export function halvesOf({ voters, outgoing }: Configuration): readonly (readonly DatacenterId[])[] {
  return outgoing.length === 0 ? [voters] : [voters, outgoing];
}

/** Whether `id` is a voter in either half. */
export function isVoter(configuration: Configuration, id: DatacenterId): boolean {
  return configuration.voters.includes(id) || configuration.outgoing.includes(id);
}

/** All current voters, without duplicates. */
export function votersOf({ voters, outgoing }: Configuration): readonly DatacenterId[] {
  return [...voters, ...outgoing.filter((voter) => !voters.includes(voter))];
}

/**
 * The next step from `current` to `next`: a joint configuration, unless the voters are unchanged.
 * Precondition: `next.members`, if present, also has the current voters.
 */
export function configurationTowards(current: Configuration, next: Membership): Configuration {
  assert(!isJoint(current), "a change starts from a configuration that is not joint");
  const isSame = next.voters.length === current.voters.length && next.voters.every((each) => isVoter(current, each));
  return createConfiguration({ ...current, ...next, outgoing: isSame ? [] : current.voters });
}

/** The configuration that follows a joint one. */
export function finalConfiguration({ voters, learners, members, ...same }: Configuration): Configuration {
  const stays = ({ datacenter }: Member): boolean => voters.includes(datacenter) || learners.includes(datacenter);
  return { ...same, voters, outgoing: [], learners, members: members?.filter(stays) };
}

/** Every voter and learner, each once. */
export function membersOf({ voters, outgoing, learners }: Configuration): readonly DatacenterId[] {
  return [...new Set([...voters, ...outgoing, ...learners])];
}
