// Dispatches Raft messages and responses from peers: each goes to the current role or triggers a role change. Responses
// without an outstanding request are dropped.

import { addMs, type DatacenterId, type InstantMs, type LogIndex, type Term } from "@kvorum/base";
import { type Append, isVoter, type RaftMessage } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import type { Participation } from "../cluster/participation.ts";
import type { DivergenceAlarm } from "../divergence/divergence-alarm.ts";
import type { Announcements } from "../failover/announcements.ts";
import type { EpochCoordinator } from "../failover/epoch-coordinator.ts";
import type { LeaderlessProbe } from "../failover/leaderless-probe.ts";
import { APPEND_QUOTA_BYTES, VOTE_REQUEST_HELD_MS_MAX } from "../limits.ts";
import { currentEpoch } from "../log/lineage.ts";
import type { PendingRequests, Purpose } from "../peers/pending-requests.ts";
import type { DiskCapacity } from "../ports/disk-capacity.ts";
import type {
  MessagePart,
  PeerTransport,
  RaftLaneMessage,
  ShipLaneMessage,
  ShippedEntries,
} from "../ports/peer-transport.ts";
import type { Roles } from "../roles/roles.ts";
import type { CatchUp } from "../roles/snapshot-catch-up.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import type { AgeProofs } from "../staleness/age-proofs.ts";

/**
 * Limits the appends that a follower accepts when only its disk reserve is left. To Raft, the rest look like lost
 * messages.
 *
 * It accepts what a new leader must commit before it can serve strong reads, and the few writes that were in flight.
 */
class AppendQuota {
  readonly #capacity: DiskCapacity;
  #term: Term | null = null;
  /**
   * Remaining budget for that term's writes. If negative, all its appends are dropped, even empty ones, whose responses
   * would make the leader resend everything.
   */
  #leftBytes = 0;

  constructor(capacity: DiskCapacity) {
    this.#capacity = capacity;
  }

  takes({ term, entries, commitIndex }: Append): boolean {
    if (!this.#capacity.isExhausted) {
      this.#term = null;
      return true;
    }
    if (term !== this.#term) {
      this.#term = term;
      this.#leftBytes = APPEND_QUOTA_BYTES;
    }
    for (const entry of entries) {
      const isNeeded = entry.index > commitIndex && (entry.term < term || entry.kind !== "commands");
      this.#leftBytes -= isNeeded ? 0 : entry.frame.length;
    }
    return this.#leftBytes >= 0;
  }
}

export interface RoleMessagesOptions {
  readonly membership: Membership;
  readonly roles: Roles;
  readonly capacity: DiskCapacity;
  readonly transport: Pick<PeerTransport, "send">;
  readonly participation: Participation;
  readonly catchUp: CatchUp;
  readonly epochs: Pick<EpochCoordinator, "sourceDiverged">;
  readonly leaderless: LeaderlessProbe;
  readonly announcements: Announcements;
  readonly pendingRequests: PendingRequests;
  readonly ages: AgeProofs;
  readonly alarm: DivergenceAlarm;
  readonly appliedIndex: () => LogIndex;
}

/** A source's responses to a pull. */
type SourceAnswer = Extract<
  ShipLaneMessage,
  { kind: "ship_entries" | "ship_refused" | "ship_diverged" | "snapshot_offer" }
>;

export class RoleMessages {
  readonly #options: RoleMessagesOptions;
  readonly #quota: AppendQuota;
  /**
   * The latest vote request that arrived before this replica could vote in its epoch. To Raft it looks like a delayed
   * message. Dropping it would cost an election timeout: in a new region with two voters both must vote, and one has
   * only just learned of the epoch.
   */
  #held: { readonly from: DatacenterId; readonly message: RaftLaneMessage; readonly untilMs: InstantMs } | null = null;

  constructor(options: RoleMessagesOptions) {
    this.#options = options;
    this.#quota = new AppendQuota(options.capacity);
  }

  /** A partially received message counts as a sign of life, however slow the link. */
  partOfMessage(from: DatacenterId, { lane }: MessagePart, now: InstantMs): void {
    const { roles, catchUp } = this.#options;
    const { role } = roles;
    if (lane === "ship") {
      catchUp.hear(from, now);
    }
    if (lane === (role.kind === "learner" ? "ship" : "raft")) {
      role.hear(from, now);
    }
  }

  /**
   * A voter accepts messages of its own epoch. A learner that receives one from a voter of its epoch becomes a voter.
   */
  fromVoter(from: DatacenterId, message: RaftLaneMessage, now: InstantMs): void {
    const { roles, announcements, participation } = this.#options;
    const { role } = roles;
    announcements.heard(from, message.epoch, now);
    if (message.epoch > role.epoch || (message.epoch === role.epoch && !participation.acceptsRaftMessages)) {
      this.hold(from, message, now);
    } else if (message.epoch < role.epoch) {
      return;
    } else if (role.kind === "voter") {
      this.#stepVoter(role, message, now);
    } else if (this.#isMeantForVoter(from, message.message)) {
      roles.want({ kind: "vote" });
      this.hold(from, message, now);
    }
  }

  #stepVoter(role: VoterRole, { message, commits, askedAtMs, age }: RaftLaneMessage, now: InstantMs): void {
    const leaderBefore = role.leader;
    if (message.kind !== "append" || this.#quota.takes(message)) {
      role.step(message, now);
    }
    // The message itself may begin or end its sender's leadership here.
    if (commits !== undefined && (role.leader ?? leaderBefore) === message.from) {
      role.learnCommitTimes(commits);
      if (age !== undefined) {
        this.#options.ages.answered({
          echoMs: age.echoMs,
          completeAgeMs: age.completeAgeMs,
          commitIndex: commits.commitIndex,
        });
      }
    }
    if (askedAtMs !== undefined) {
      role.recordTimestamp(message.from, askedAtMs, now);
    }
  }

  /** Call when the role may have changed: handles the message that arrived too early for the previous role. */
  takeHeld(now: InstantMs): void {
    const { roles, participation } = this.#options;
    const held = this.#held;
    if (held !== null && now >= held.untilMs) {
      this.#held = null;
    } else if (held !== null && held.message.epoch <= roles.role.epoch && participation.acceptsRaftMessages) {
      this.#held = null;
      this.fromVoter(held.from, held.message, now);
    }
  }

  /** Buffers a vote request, for a limited time, until it can be answered. */
  hold(from: DatacenterId, message: RaftLaneMessage, now: InstantMs): void {
    if (message.message.kind === "vote_request") {
      this.#held = { from, message, untilMs: addMs(now, VOTE_REQUEST_HELD_MS_MAX) };
    }
  }

  /**
   * Whether a learner should become a voter: the message is from a leader, from a candidate in its known configuration,
   * or from any candidate in a new epoch whose configuration it does not have yet.
   */
  #isMeantForVoter(from: DatacenterId, { kind }: RaftMessage): boolean {
    const { leaderless, membership } = this.#options;
    switch (kind) {
      case "append":
      case "heartbeat":
      case "snapshot_notice":
      case "timeout_now":
        return true;
      case "vote_request":
        return !leaderless.isRemoved && (isVoter(membership.configuration, from) || !membership.knowsItsEpoch);
      case "vote_response":
      case "append_response":
      case "heartbeat_response":
      case "recovery_request":
      case "recovery_response":
        return false;
    }
  }

  fromSource(from: DatacenterId, message: SourceAnswer, now: InstantMs): void {
    const { roles, announcements, pendingRequests } = this.#options;
    const { role } = roles;
    const purpose = pendingRequests.purposeOf(from, message);
    if (purpose === null && message.kind === "ship_entries") {
      // A probe has ended, or the first stop was lost, as in a partition. The source would keep filling the link.
      this.#options.transport.send(from, { kind: "ship_stop", subscription: message.subscription });
      if (role.kind === "learner") {
        role.hearAbandoned(from, message, now);
      }
    }
    if (purpose === null || roles.isChangeRequested) {
      return;
    }
    switch (message.kind) {
      case "ship_entries":
        announcements.heard(from, message.epoch, now);
        this.#takeEntries(from, message, now);
        break;
      case "ship_refused":
        if (role.kind === "learner") {
          role.refused(message, now);
        }
        break;
      case "ship_diverged":
        announcements.take(from, { lineage: message.lineage, voters: [] }, now);
        if (role.kind === "learner" && currentEpoch(message.lineage) === role.epoch) {
          // Earlier releases could leave a learner with entries of a branch under the epoch that it had joined.
          roles.want({ kind: "rejoin", lineage: message.lineage });
        } else if (currentEpoch(message.lineage) < role.epoch) {
          this.#options.epochs.sourceDiverged(from);
        }
        break;
      case "snapshot_offer":
        if (role.kind === "learner" && role.declinesOffer(message)) {
          break;
        }
        if (role.kind === "learner" && this.#options.capacity.isFull) {
          role.pauseWhileFull();
        } else if (this.#isWanted(purpose) && !this.#options.capacity.isFull) {
          if (role.kind === "voter" || role.wantsSnapshotFrom(from, now)) {
            const at = { appliedIndex: this.#options.appliedIndex(), isLearner: role.kind === "learner", atMs: now };
            this.#options.catchUp.offered(from, message, at);
          }
          if (role.kind === "learner") {
            role.stop();
          }
        }
        break;
    }
  }

  /** A voter that has since found a leader needs no snapshot from the peers that it probed. */
  #isWanted(purpose: Purpose): boolean {
    return purpose !== "announcement" || this.#options.roles.role.leader === null;
  }

  #takeEntries(from: DatacenterId, message: ShippedEntries, now: InstantMs): void {
    const { roles, ages, alarm, leaderless } = this.#options;
    const { role } = roles;
    if (role.kind === "voter") {
      leaderless.learn(from, message, role);
      if (leaderless.isRemoved) {
        roles.want({ kind: "learn" });
      }
    } else if (role.receive(from, message, now)) {
      ages.answered(message);
      if (message.digest !== null) {
        alarm.stated(from, message.digest, now);
      }
    }
  }
}
