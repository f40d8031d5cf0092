// A leader transfers leadership before it shuts down: that costs a few round trips instead of an election timeout (ADR
// 0018).
//
// Each voter is tried once, longest log first. A voter that is also shutting down has reported that, or does so when
// asked, so a full cluster shutdown neither passes leadership around nor waits. An unresponsive voter costs one
// transfer timeout. After LEADERSHIP_TRANSFER_MS_MAX the replica stops regardless.
import { addMs, type DatacenterId, type InstantMs } from "@kvorum/base";
import type { RaftStatus } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import { LEADERSHIP_TRANSFER_MS_MAX, VOTER_LAG_ENTRIES_MAX } from "../limits.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { LearnerRole } from "./learner-role.ts";
import type { VoterRole } from "./voter-role.ts";

export interface ShutdownTransferOptions {
  readonly self: DatacenterId;
  readonly membership: Pick<Membership, "findRegion">;
  readonly observer: Pick<ReplicaObserver, "event">;
}

/** The part of a role that a leadership transfer needs. */
export type LeavingRole =
  | Pick<LearnerRole, "kind">
  | Pick<VoterRole, "kind" | "raftRole" | "leader" | "status" | "leave" | "transferLeadership">;

export class ShutdownTransfer {
  readonly #options: ShutdownTransferOptions;
  /** When this replica stops, whether or not the transfer succeeded. */
  readonly giveUpAtMs: InstantMs;
  readonly #asked = new Set<DatacenterId>();
  #hasLeft = false;

  constructor(options: ShutdownTransferOptions, now: InstantMs) {
    this.#options = options;
    this.giveUpAtMs = addMs(now, LEADERSHIP_TRANSFER_MS_MAX);
  }

  /**
   * Takes the next step, if due. Call on every iteration until it is done.
   * @returns whether it is done: another voter leads, no candidate is left, or this replica was not the leader
   */
  advance(role: LeavingRole, now: InstantMs): boolean {
    if (role.kind === "learner") {
      return true;
    }
    if (!this.#hasLeft) {
      this.#hasLeft = true;
      role.leave(now);
    }
    if (now >= this.giveUpAtMs) {
      return this.#failed("no voter became the leader in time");
    }
    if (role.raftRole === "candidate") {
      return false; // the election's result will be known soon
    }
    if (role.raftRole !== "leader") {
      return this.#asked.size === 0 || this.#isTaken(role.leader);
    }
    const { status } = role;
    if (status.transferTo !== null) {
      return false;
    }
    const next = transferTargets(status, this.#options).find((voter) => !this.#asked.has(voter));
    if (next === undefined) {
      return status.progress.size === 0 || this.#failed("no other voter can lead");
    }
    // Rejected during a configuration change, and retried after it.
    if (role.transferLeadership(next, now).ok) {
      this.#asked.add(next);
      this.#options.observer.event("hand_over", { to: next, term: status.term });
    }
    return false;
  }

  /** While no leader is known, this voter's vote may still be needed. */
  #isTaken(leader: DatacenterId | null): boolean {
    if (leader !== null) {
      this.#options.observer.event("handed_over", { to: leader });
    }
    return leader !== null;
  }

  #failed(why: string): true {
    this.#options.observer.event("hand_over_failed", { why });
    return true;
  }
}

/**
 * Transfer targets: responsive, nearly caught-up voters that are not shutting down. This region comes first, since
 * another leads only during a planned failover; then the longest log.
 */
export function transferTargets(
  { configuration, lastIndex, progress }: Pick<RaftStatus, "configuration" | "lastIndex" | "progress">,
  { self, membership }: Pick<ShutdownTransferOptions, "self" | "membership">,
): readonly DatacenterId[] {
  const region = membership.findRegion(self);
  return [...progress]
    .filter(([voter, { state, matchIndex, recentlyActive, isLeaving }]) => {
      const isNear = state === "replicate" && lastIndex - matchIndex <= VOTER_LAG_ENTRIES_MAX;
      return configuration.voters.includes(voter) && isNear && recentlyActive && !isLeaving;
    })
    .map(([voter, { matchIndex }]) => ({ voter, matchIndex, isAtHome: membership.findRegion(voter) === region }))
    .toSorted(
      (a, b) => Number(b.isAtHome) - Number(a.isAtHome) || b.matchIndex - a.matchIndex || (a.voter < b.voter ? -1 : 1),
    )
    .map(({ voter }) => voter);
}
