// A voter without a leader may have missed its removal from the configuration, or a later epoch. Like a learner, it
// asks peers for the entries after its commit index; a peer in a later epoch responds with an announcement
// (announcements.ts). A peer known to be in a later epoch is queried at once.
import {
  addMs,
  createInstantMs,
  createLogIndex,
  type DatacenterId,
  type Epoch,
  type InstantMs,
  type LogIndex,
} from "@kvorum/base";
import { decodeConfiguration, type Entry, isVoter } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import { LEADERLESS_PROBE_AFTER_MS, LEADERLESS_PROBE_INTERVAL_MS, SHIP_BATCH_BYTES_MAX } from "../limits.ts";
import { epochAt } from "../log/lineage.ts";
import type { PendingRequests } from "../peers/pending-requests.ts";
import type { PeerTransport, ShippedEntries } from "../ports/peer-transport.ts";
import type { LearnerRole } from "../roles/learner-role.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import type { Announcements } from "./announcements.ts";

export interface LeaderlessProbeOptions {
  readonly self: DatacenterId;
  readonly membership: Membership;
  readonly transport: PeerTransport;
  readonly announcements: Pick<Announcements, "peerInLaterEpoch">;
  readonly pendingRequests: PendingRequests;
  readonly now: InstantMs;
}

export class LeaderlessProbe {
  readonly #options: LeaderlessProbeOptions;
  #hadLeaderAtMs: InstantMs;
  #askedAtMs = createInstantMs(Number.NEGATIVE_INFINITY);
  #askedLast: DatacenterId | null = null;
  #asked = 0;
  /** The last committed entry scanned in probe responses. */
  #scanned: { readonly index: LogIndex; readonly epoch: Epoch } | null = null;
  /** The peer that reported this voter's removal, and its index; null once the local log has the removal. */
  #removal: { readonly reportedBy: DatacenterId; readonly index: LogIndex } | null = null;

  constructor(options: LeaderlessProbeOptions) {
    this.#options = options;
    this.#hadLeaderAtMs = options.now;
  }

  /** The peer that reported a removal missing from the local log; that peer is a source for the entry. */
  get removalSource(): DatacenterId | null {
    return this.#removal?.reportedBy ?? null;
  }

  /**
   * Whether this replica was notified of a removal that its log lacks. Candidates of its known configuration may be
   * equally stale, and would keep making it a voter again.
   */
  get isRemoved(): boolean {
    return this.#removal !== null;
  }

  /** Whether this voter has been without a leader long enough to probe its peers. */
  isLong(now: InstantMs): boolean {
    return now >= addMs(this.#hadLeaderAtMs, LEADERLESS_PROBE_AFTER_MS);
  }

  tick(role: VoterRole | LearnerRole, now: InstantMs): void {
    // A voter's log may hold entries there that were never committed.
    const knownIndex = role.kind === "learner" ? role.lastIndex : role.commitIndex;
    if (this.#removal !== null && knownIndex >= this.#removal.index) {
      this.#removal = null;
    }
    if (role.kind === "learner" || role.leader !== null) {
      this.#hadLeaderAtMs = now;
      this.#scanned = null;
    }
    const { peerInLaterEpoch } = this.#options.announcements;
    const isUrgent = peerInLaterEpoch !== null && peerInLaterEpoch !== this.#askedLast;
    const isDue =
      now >= addMs(this.#askedAtMs, LEADERLESS_PROBE_INTERVAL_MS) && (peerInLaterEpoch !== null || this.isLong(now));
    if (role.kind === "voter" && (isUrgent || isDue)) {
      this.#ask(role, now);
    }
  }

  /** Scans the committed entries of a probe response for this voter's removal. A voter with a leader ends the probe. */
  learn(from: DatacenterId, message: ShippedEntries, role: VoterRole): void {
    if (role.leader !== null && message.epoch === role.epoch) {
      this.#options.pendingRequests.close(message.subscription);
    }
    const [first] = message.entries;
    const last = message.entries.at(-1);
    const isOfUse = message.epoch === role.epoch && role.leader === null;
    const knownIndex = Math.max(role.commitIndex, this.#scanned?.index ?? 0);
    // An earlier message with the relevant entry may have been lost; if so, the entries are requested again.
    if (!isOfUse || first === undefined || last === undefined || first.index > knownIndex + 1) {
      return;
    }
    if (last.index > knownIndex) {
      this.#scanned = { index: last.index, epoch: last.epoch };
    }
    const { self, membership } = this.#options;
    const newest = message.entries.findLast((entry) => entry.kind === "configuration");
    // Where the logs diverge, this one has uncommitted entries, such as the configuration that made it a voter.
    const parted = message.entries.find((entry) => isOtherIn(role, entry));
    // A delayed response may report a removal that this voter has already committed, and after which it was added again.
    const isNew = newest !== undefined && newest.index > role.commitIndex;
    if (isNew && !isVoter(decodeConfiguration(newest.payload), self)) {
      this.#removal = { reportedBy: from, index: newest.index };
    } else if (newest === undefined && parted !== undefined && !isVoter(membership.configuration, self)) {
      this.#removal = { reportedBy: from, index: parted.index };
    }
  }

  #ask(role: VoterRole, now: InstantMs): void {
    const { self, membership, transport, announcements, pendingRequests } = this.#options;
    const others = membership.peers.map((member) => member.datacenter).filter((member) => member !== self);
    const to = announcements.peerInLaterEpoch ?? others[this.#asked % Math.max(1, others.length)];
    const known = { index: role.commitIndex, epoch: epochAt(membership.lineage, role.commitIndex) };
    const from = this.#scanned !== null && this.#scanned.index > known.index ? this.#scanned : known;
    this.#asked += 1;
    this.#askedAtMs = now;
    this.#askedLast = to ?? null;
    if (to !== undefined) {
      transport.send(to, {
        kind: "ship_pull",
        subscription: pendingRequests.ask(to, "announcement"),
        fromIndex: createLogIndex(from.index + 1),
        lastEpoch: from.epoch,
        epoch: role.epoch,
        windowBytes: SHIP_BATCH_BYTES_MAX,
        askedAtMs: now,
      });
    }
  }
}

/** Whether the log has a conflicting entry at this entry's index. */
function isOtherIn(role: VoterRole, { index, term }: Entry): boolean {
  const own = index <= role.lastIndex ? role.entries(index, index, 1)[0] : undefined;
  return own !== undefined && own.term !== term;
}
