// Stepwise membership changes: moving the primary region without data loss, and adding or removing datacenters. The
// rule is level-triggered: it derives the next request from the replicas' current status, so the caller may crash or
// restart, and the leader may change. Every step is idempotent.
//
// The sequence keeps the pause short and a majority of voters caught up at all times: new voters join the old ones once
// nearly caught up; a remaining voter takes leadership, which is the only pause; then the old voters become learners.
import { type DatacenterId, type Epoch, type LogIndex, type Region, type Term, VOTERS_MAX } from "@kvorum/base";
import { type Configuration, type Member, membersOf } from "@kvorum/raft";
import { VOTER_LAG_ENTRIES_MAX } from "../limits.ts";
import type { ControlRequest } from "./control.ts";
import type { ReplicaStatus } from "./status.ts";

/** The status of a reachable replica. */
export interface MemberStatus extends Member {
  readonly role: ReplicaStatus["role"];
  readonly epoch: Epoch;
  readonly term: Term;
  readonly commitIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The latest configuration in its log, committed or not, and the index of that entry. */
  readonly configuration: Configuration;
  readonly configurationIndex: LogIndex;
}

/** The target voters and learners. */
export type DesiredConfiguration = Pick<Configuration, "voters" | "learners">;

export type Move =
  /** Send the request to this datacenter, then re-evaluate. */
  | { readonly kind: "ask"; readonly datacenter: DatacenterId; readonly request: ControlRequest }
  /** Re-evaluate after a short delay. */
  | { readonly kind: "wait"; readonly why: string }
  | { readonly kind: "done"; readonly leader: DatacenterId }
  | { readonly kind: "impossible"; readonly why: string };

/**
 * The next step of a planned failover: all datacenters of `region` become voters, and all others learners.
 * @param known the regions of the datacenters. The leader says which are members, since an operator's file may be out of date.
 * @param statuses of the reachable datacenters
 */
export function nextRegionMove(region: Region, known: readonly Member[], statuses: readonly MemberStatus[]): Move {
  const leader = findLeader(statuses);
  const members = leader === undefined ? known.map(({ datacenter }) => datacenter) : membersOf(leader.configuration);
  const listed = known.filter(({ datacenter }) => members.includes(datacenter));
  const voters = listed.filter((member) => member.region === region).map(({ datacenter }) => datacenter);
  if (voters.length === 0) {
    return { kind: "impossible", why: `no datacenter is in region ${region}` };
  }
  const learners = [...new Set([...listed.map(({ datacenter }) => datacenter), ...members])].filter(
    (datacenter) => !voters.includes(datacenter),
  );
  return nextConfigurationMove({ voters, learners }, statuses);
}

/** The next step towards `desired`. Done when it is committed and one of its voters is the leader. */
export function nextConfigurationMove(desired: DesiredConfiguration, statuses: readonly MemberStatus[]): Move {
  if (desired.voters.length === 0) {
    return { kind: "impossible", why: "the cluster has no voters" };
  }
  const leader = findLeader(statuses);
  if (leader === undefined) {
    return { kind: "wait", why: "no leader can be reached" };
  }
  const { configuration, configurationIndex, commitIndex } = leader;
  if (configuration.outgoing.length > 0 || configurationIndex > commitIndex) {
    return { kind: "wait", why: `${leader.datacenter} is changing the configuration` };
  }
  return hasSameRoles(configuration, desired) ? whenReached(desired, leader) : towards(desired, leader, statuses);
}

/** If several replicas claim leadership, the one with the latest epoch and term wins. A null role means no response. */
export function findLeader<
  Status extends { readonly role: MemberStatus["role"] | null; readonly epoch: number; readonly term: number },
>(statuses: readonly Status[]): Status | undefined {
  return statuses
    .filter((status) => status.role === "leader")
    .sort((a, b) => b.epoch - a.epoch || b.term - a.term)
    .at(0);
}

/** A leader that is no longer a voter steps down by itself. */
function whenReached(desired: DesiredConfiguration, leader: MemberStatus): Move {
  return desired.voters.includes(leader.datacenter)
    ? { kind: "done", leader: leader.datacenter }
    : { kind: "wait", why: `${leader.datacenter} is about to step down` };
}

function towards(desired: DesiredConfiguration, leader: MemberStatus, statuses: readonly MemberStatus[]): Move {
  const present = leader.configuration.voters;
  const lagging = findLagging(
    desired.voters.filter((voter) => !present.includes(voter)),
    leader,
    statuses,
  );
  if (lagging !== undefined) {
    return { kind: "wait", why: lagging };
  }
  if (desired.voters.includes(leader.datacenter)) {
    return change(leader, desired);
  }
  const union = [...new Set([...present, ...desired.voters])];
  if (union.length > present.length && union.length <= VOTERS_MAX) {
    const learners = desired.learners.filter((learner) => !union.includes(learner));
    return change(leader, { voters: union, learners });
  }
  return desired.voters.some((voter) => present.includes(voter))
    ? transfer(desired, leader, statuses)
    : change(leader, desired);
}

/** Transfers leadership to the most up-to-date remaining voter, which has the least to fetch during the pause. */
function transfer(desired: DesiredConfiguration, leader: MemberStatus, statuses: readonly MemberStatus[]): Move {
  const { voters } = leader.configuration;
  const [best] = desired.voters
    .filter((voter) => voters.includes(voter))
    .flatMap((voter) => statuses.filter((status) => status.datacenter === voter && status.epoch === leader.epoch))
    .sort((a, b) => b.lastIndex - a.lastIndex);
  if (best === undefined) {
    return { kind: "wait", why: "none of the remaining voters is reachable" };
  }
  const lagging = findLagging([best.datacenter], leader, statuses);
  return lagging === undefined
    ? { kind: "ask", datacenter: leader.datacenter, request: { kind: "transfer_leadership", to: best.datacenter } }
    : { kind: "wait", why: lagging };
}

function change(leader: MemberStatus, { voters, learners }: DesiredConfiguration): Move {
  return {
    kind: "ask",
    datacenter: leader.datacenter,
    request: { kind: "change_configuration", voters, learners, from: leader.configuration },
  };
}

/** Why one of the datacenters cannot vote yet: a lagging voter would delay every commit that needs it. */
function findLagging(
  datacenters: readonly DatacenterId[],
  leader: MemberStatus,
  statuses: readonly MemberStatus[],
): string | undefined {
  for (const datacenter of datacenters) {
    const status = statuses.find((candidate) => candidate.datacenter === datacenter);
    if (status === undefined) {
      return `${datacenter} cannot be reached`;
    }
    const lagEntries = leader.commitIndex - status.lastIndex;
    if (status.epoch !== leader.epoch || lagEntries > VOTER_LAG_ENTRIES_MAX) {
      return `${datacenter} is in epoch ${status.epoch} and ${Math.max(0, lagEntries)} entries behind the leader`;
    }
  }
  return undefined;
}

export function hasSameRoles(configuration: Configuration, desired: DesiredConfiguration): boolean {
  return isSameSet(configuration.voters, desired.voters) && isSameSet(configuration.learners, desired.learners);
}

function isSameSet(some: readonly DatacenterId[], others: readonly DatacenterId[]): boolean {
  return some.length === others.length && some.every((one) => others.includes(one));
}
