// `kvorum datacenter add` and `remove`, on any cluster. Each command can be run again after an interruption.

import { type DatacenterId, KvorumError } from "@kvorum/base";
import { type Configuration, membersOf } from "@kvorum/raft";
import { caughtUpIndexOf, type DesiredConfiguration, findLeader, nextConfigurationMove } from "@kvorum/replica";
import type { ClusterNodeStatus, Run } from "../cluster.ts";
import { LEADERLESS_MS_MAX, VOTERS_TO_LOSE_ONE_MIN } from "../limits.ts";
import { findNewest } from "../operator/find-newest.ts";
import { configurationFrom, findOtherMemberLists, respondingMembers } from "../operator/member-lists.ts";
import { memberStatusFrom } from "../operator/move-region.ts";
import { type MemberOperator, mustGetStatuses, type Operator } from "../operator/operator.ts";
import { type NextStep, reconcile } from "../operator/reconcile.ts";

export interface Admission {
  readonly datacenter: DatacenterId;
  /** Otherwise a new datacenter becomes a learner, and a member keeps its role. */
  readonly asVoter: boolean;
}

export interface RemovalResult {
  /** The cluster had a region lease, and now has too few regions for one. */
  readonly endsLease: boolean;
}

export interface MemberRemoval {
  readonly datacenter: DatacenterId;
  /** Allows leaving fewer than three voters, or a region without datacenters. */
  readonly force: boolean;
  /** Called once the removal is committed. */
  readonly onRemoved?: () => Promise<void>;
}

/**
 * Adds a datacenter that runs already, or changes a member's address. Returns once the datacenter has caught up.
 * @throws KvorumError as reconcile does
 */
export async function admitDatacenter(
  operator: MemberOperator,
  { datacenter, asVoter }: Admission,
  run: Run,
): Promise<{ readonly isVoter: boolean }> {
  await mustGetStatuses(operator);
  run.onProgress(`announcing the address of ${datacenter} to the other nodes`);
  await operator.announceAddress(datacenter);
  const withLearner = ({ voters, learners }: Configuration): DesiredConfiguration => ({
    voters,
    learners: [...voters, ...learners].includes(datacenter) ? learners : [...learners, datacenter],
  });
  const present = await changeConfiguration(operator, withLearner, run);
  await awaitCaughtUp(operator, datacenter, run);
  await awaitMembersAgreed(operator, run);
  if (asVoter) {
    await changeConfiguration(
      operator,
      ({ voters, learners }) => ({
        voters: [...without(voters, datacenter), datacenter],
        learners: without(learners, datacenter),
      }),
      run,
    );
  }
  return { isVoter: asVoter || present.voters.includes(datacenter) };
}

/**
 * Removes a datacenter from the configuration, and then its address from the other nodes.
 * @throws KvorumError invalid_argument — it is the last voter, or the removal needs `force`; or as reconcile does
 */
export async function removeMember(operator: MemberOperator, removal: MemberRemoval, run: Run): Promise<RemovalResult> {
  const { datacenter, onRemoved } = removal;
  const before = findNewest(await mustGetStatuses(operator));
  // The operator may have edited a region in the file, which counts only until the log has the regions.
  const members = before?.members.length ? before.members : operator.members;
  const want = (present: Configuration): DesiredConfiguration => {
    requireRemovable(members, removal, present);
    return { voters: without(present.voters, datacenter), learners: without(present.learners, datacenter) };
  };
  await changeConfiguration(operator, want, run);
  await onRemoved?.();
  // A node that is down learns of the removal from the log, and only keeps an unused address.
  await operator.forgetAddress(datacenter, await awaitMembersAgreed(operator, run));
  return { endsLease: before?.lease != null && findLeader(await operator.statuses())?.lease === null };
}

function requireRemovable(
  members: MemberOperator["members"],
  { datacenter, force }: MemberRemoval,
  present: Configuration,
): void {
  const region = members.find((member) => member.datacenter === datacenter)?.region;
  const left = without(present.voters, datacenter);
  const ofRegion = members.filter(
    (member) => member.region === region && membersOf(present).includes(member.datacenter),
  );
  if (left.length === 0) {
    throw new KvorumError("invalid_argument", `${datacenter} is the only voter and cannot be removed`);
  }
  if (!force && present.voters.includes(datacenter) && left.length < VOTERS_TO_LOSE_ONE_MIN) {
    throw new KvorumError(
      "invalid_argument",
      `without ${datacenter} ${left.length} voters are left (${left.join(", ")}), and writes stop if one of them fails; add another voter first, or use --force`,
    );
  }
  if (!force && ofRegion.length === 1 && ofRegion[0]?.datacenter === datacenter) {
    throw new KvorumError(
      "invalid_argument",
      `${datacenter} is the last datacenter of ${region}: its clients would read from another region; --force removes it`,
    );
  }
}

/** Derives every request from the leader's present configuration, so that it keeps what other commands have changed meanwhile. */
async function changeConfiguration(
  operator: MemberOperator,
  want: (present: Configuration) => DesiredConfiguration,
  run: Run,
): Promise<Configuration> {
  let ledAtMs = operator.clock.nowMs();
  let present = configurationFrom(await mustGetStatuses(operator));
  const next = (statuses: readonly ClusterNodeStatus[]): NextStep => {
    const leader = findLeader(statuses);
    const superseded = leader && describeEndedEpoch(leader, statuses);
    if (leader !== undefined && superseded === undefined) {
      present = leader.configuration;
      ledAtMs = operator.clock.nowMs();
    } else if (operator.clock.nowMs() > ledAtMs + LEADERLESS_MS_MAX) {
      const found = superseded ?? `no leader was elected within ${LEADERLESS_MS_MAX} ms`;
      throw new KvorumError("no_leader", `change the members: ${found}`, {
        remedy: "kvorum doctor with --cluster says why, and what to do; then run this command again",
      });
    }
    return superseded === undefined
      ? nextConfigurationMove(want(present), statuses.map(memberStatusFrom))
      : { kind: "wait", why: superseded };
  };
  await reconcile(operator, next, run);
  await operator.saveConfiguration(present);
  return present;
}

/**
 * A leader that is cut off does not know of a forced failover. A removal could end its need for the region lease, and it would then
 * serve without the later epoch's writes. A promise alone does not count against a leader that can still serve.
 */
function describeEndedEpoch(leader: ClusterNodeStatus, statuses: readonly ClusterNodeStatus[]): string | undefined {
  const hasPromised = ({ epoch, runtime }: ClusterNodeStatus): boolean =>
    (runtime?.promisedEpoch ?? epoch) > leader.epoch;
  const isFenced = leader.lease?.held === false || hasPromised(leader);
  const departed = statuses
    .filter(({ datacenter }) => membersOf(leader.configuration).includes(datacenter))
    .find((node) => node.epoch > leader.epoch || (isFenced && hasPromised(node)));
  return (
    departed &&
    `${leader.datacenter} leads epoch ${leader.epoch}, which ${departed.datacenter} has left in a forced failover`
  );
}

/** Waits until the datacenter has applied what the leader had committed at the time of the call. */
async function awaitCaughtUp(operator: MemberOperator, datacenter: DatacenterId, run: Run): Promise<void> {
  const leading = findLeader(await mustGetStatuses(operator));
  if (leading === undefined) {
    throw new KvorumError("no_leader", `cannot verify that ${datacenter} has caught up: there is no leader`);
  }
  await reconcile(operator, (statuses) => nextUntilApplied(statuses, datacenter, leading.commitIndex), run);
}

export function nextUntilApplied(
  statuses: readonly ClusterNodeStatus[],
  datacenter: DatacenterId,
  targetIndex: number,
): NextStep {
  const status = statuses.find((candidate) => candidate.datacenter === datacenter);
  // A removed member that returns may have applied more entries than the cluster, on an abandoned branch.
  if (status?.removal === null && caughtUpIndexOf(status) >= targetIndex) {
    return { kind: "done" };
  }
  const reached = status === undefined ? "it does not answer yet" : `entry ${status.appliedIndex} of ${targetIndex}`;
  return { kind: "wait", why: `${datacenter} catches up: ${reached}` };
}

/** Waits until every member that responds has the leader's member list, which a forced failover will count on. @returns those members */
async function awaitMembersAgreed(operator: Operator, run: Run): Promise<readonly DatacenterId[]> {
  let agreed: readonly DatacenterId[] = [];
  const next = (statuses: readonly ClusterNodeStatus[]): NextStep => {
    agreed = respondingMembers(statuses).map(({ datacenter }) => datacenter);
    const behind = findOtherMemberLists(statuses);
    return behind.length === 0
      ? { kind: "done" }
      : { kind: "wait", why: `${behind.join(", ")} have not yet applied the change of members` };
  };
  await reconcile(operator, next, run);
  return agreed;
}

function without(ids: readonly DatacenterId[], gone: DatacenterId): readonly DatacenterId[] {
  return ids.filter((id) => id !== gone);
}
