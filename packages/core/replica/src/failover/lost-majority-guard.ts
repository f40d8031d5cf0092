// Raft recovers a voter that lost its disk from the other voters (recovery.ts of raft). If a second voter lost its disk too, a committed
// entry may survive only at a learner. Electing a remaining voter would hide that entry, and issue its versionstamps again.
//
// So a recovering voter without a leader accepts the response of another empty voter only after it has asked the learners, and none has
// committed more than the voters' logs hold. Otherwise no leader is elected, and `status` advises a failover to that learner. Raft
// repeats its request, so a dropped response only delays the recovery.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import type { RaftMessage } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import type { HistoryGate } from "../history/history-gate.ts";
import { BLANK_START_GRACE_MS, LEADERLESS_PROBE_AFTER_MS } from "../limits.ts";
import type { ControlMessage, PeerTransport } from "../ports/peer-transport.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import { PROBE_EPOCH } from "./epoch-claim.ts";
import { RECOVERY_CLAIM_ID } from "./epoch-recovery.ts";

export interface LostMajorityGuardOptions {
  readonly self: DatacenterId;
  readonly membership: Pick<Membership, "peers">;
  readonly transport: Pick<PeerTransport, "send">;
  readonly histories?: Pick<HistoryGate, "id"> | undefined;
}

/** What one recovery has learned. */
interface Survey {
  readonly role: VoterRole;
  /** When the peers were first asked; null until another empty voter has responded. */
  askedAtMs: InstantMs | null;
  /** The end of the longest log among the voters that have responded. */
  voterIndex: number;
  /** The commit index of each peer that has answered; 0 for a peer in another epoch. */
  readonly commitIndexes: Map<DatacenterId, number>;
}

export class LostMajorityGuard {
  readonly #options: LostMajorityGuardOptions;
  #survey: Survey | null = null;
  #leaderHeardAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: LostMajorityGuardOptions) {
    this.#options = options;
  }

  /** Whether Raft may see this message of the voter's epoch. */
  admits(role: VoterRole, message: RaftMessage, now: InstantMs): boolean {
    if (message.kind === "append" || message.kind === "heartbeat") {
      this.#leaderHeardAtMs = now;
    }
    // All voters of a new cluster are empty.
    if (message.kind !== "recovery_response" || !role.status.isRecovering || !this.#options.histories?.id) {
      return true;
    }
    if (this.#survey?.role !== role) {
      this.#survey = { role, askedAtMs: null, voterIndex: 0, commitIndexes: new Map() };
    }
    this.#survey.voterIndex = Math.max(this.#survey.voterIndex, role.lastIndex, message.lastIndex);
    const hasLeader = now < this.#leaderHeardAtMs + LEADERLESS_PROBE_AFTER_MS;
    return !message.isBlank || hasLeader || this.#haveVotersAllCommits(this.#survey, now);
  }

  answered(
    from: DatacenterId,
    { promised, lastIndex }: Extract<ControlMessage, { readonly kind: "epoch_refused" }>,
  ): void {
    this.#survey?.commitIndexes.set(from, promised === this.#survey.role.epoch ? lastIndex : 0);
  }

  /** Asks the peers again, since one may have joined this epoch and cut its log. Does not wait long for a peer that is down. */
  #haveVotersAllCommits(survey: Survey, now: InstantMs): boolean {
    const { self, membership, transport } = this.#options;
    const peers = membership.peers.map(({ datacenter }) => datacenter).filter((peer) => peer !== self);
    for (const peer of peers) {
      transport.send(peer, { kind: "epoch_claim", epoch: PROBE_EPOCH, claimId: RECOVERY_CLAIM_ID });
    }
    survey.askedAtMs ??= now;
    const isComplete =
      peers.every((peer) => survey.commitIndexes.has(peer)) || now >= survey.askedAtMs + BLANK_START_GRACE_MS;
    return isComplete && Math.max(0, ...survey.commitIndexes.values()) <= survey.voterIndex;
  }
}
