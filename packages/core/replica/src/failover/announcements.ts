// Sends and receives epoch announcements, which list each epoch's start index and the voters.
//
// Only an announcement makes a replica join a later epoch, and joining compares its log with that history
// (role-change.ts), so a replica never holds an entry that its epoch lacks. A peer that sends a message of a later
// epoch is asked for an announcement; one that sends a message of an earlier epoch receives one.
//
// The claimant of an epoch announces it to the voters at once, and the leader rebroadcasts it to all members, so that
// no replica depends on a failed datacenter.
import { addMs, type DatacenterId, type Epoch, type InstantMs } from "@kvorum/base";
import type { Membership } from "../cluster/membership.ts";
import { ANNOUNCEMENT_REPEAT_MS_MIN } from "../limits.ts";
import { currentEpoch } from "../log/lineage.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { Announcement, Lineage, PeerTransport } from "../ports/peer-transport.ts";

export interface AnnouncementsOptions {
  readonly self: DatacenterId;
  readonly membership: Membership;
  readonly log: Pick<LogStore, "lineage">;
  readonly transport: Pick<PeerTransport, "send">;
  /** This replica's candidate sources. */
  readonly ranking: { answered(source: DatacenterId): void };
  /** @returns whether this replica will join the lineage's last epoch */
  readonly want: (change: { readonly kind: "rejoin"; readonly lineage: Lineage }) => boolean;
}

/** The sender, epoch and voters of the latest announcement. */
interface LastAnnouncement {
  readonly by: DatacenterId;
  readonly epoch: Epoch;
  readonly voters: readonly DatacenterId[];
}

interface PeerEpoch {
  readonly datacenter: DatacenterId;
  readonly epoch: Epoch;
}

export class Announcements {
  readonly #options: AnnouncementsOptions;
  readonly #reportedAtMs = new Map<DatacenterId, InstantMs>();
  #lastAnnounced: LastAnnouncement | null = null;
  #later: PeerEpoch | null = null;

  constructor(options: AnnouncementsOptions) {
    this.#options = options;
  }

  /** The sender of the latest announcement of this replica's epoch, and the voters it named; null if none arrived. */
  get lastAnnounced(): LastAnnouncement | null {
    return this.#lastAnnounced?.epoch === this.#options.log.lineage.epoch ? this.#lastAnnounced : null;
  }

  /** The latest epoch that a peer's message has shown, if this replica has not joined it. */
  get later(): PeerEpoch | null {
    return this.#later !== null && this.#later.epoch > this.#options.log.lineage.epoch ? this.#later : null;
  }

  /** A peer known to be in a later epoch, to query for an announcement. */
  get peerInLaterEpoch(): DatacenterId | null {
    return this.later?.datacenter ?? null;
  }

  /** Handles a message from another epoch: its sender is either queried or sent an announcement. */
  heard(from: DatacenterId, epoch: Epoch, now: InstantMs): void {
    const own = this.#options.log.lineage.epoch;
    if (epoch < own) {
      this.tell(from, now);
    } else if (epoch > (this.later?.epoch ?? own)) {
      this.#later = { datacenter: from, epoch };
    }
  }

  /** `voters` is empty if the sender did not name them. */
  take(from: DatacenterId, { lineage, voters }: Announcement, now: InstantMs): void {
    const epoch = currentEpoch(lineage);
    const own = this.#options.log.lineage.epoch;
    if (epoch < own) {
      this.tell(from, now);
      return;
    }
    // The sender may have just rejected this replica, while it was about to begin the epoch.
    this.#options.ranking.answered(from);
    this.#lastAnnounced = {
      by: from,
      epoch,
      voters: voters.length === 0 ? (this.lastAnnounced?.voters ?? []) : voters,
    };
    if (epoch > own) {
      this.#options.want({ kind: "rejoin", lineage });
    }
  }

  /** Sends a rate-limited announcement to one datacenter, if this replica knows where its own epoch began. */
  tell(to: DatacenterId, now: InstantMs): void {
    const { membership, transport } = this.#options;
    const reportedAtMs = this.#reportedAtMs.get(to);
    const isRecent = reportedAtMs !== undefined && now < addMs(reportedAtMs, ANNOUNCEMENT_REPEAT_MS_MIN);
    if (isRecent || !membership.knowsItsEpoch) {
      return;
    }
    this.#reportedAtMs.set(to, now);
    transport.send(to, { kind: "epoch_notice", lineage: membership.lineage, voters: membership.configuration.voters });
  }

  /** Announces a new epoch to its voters, which cannot vote in it until then. The others query, or receive the leader's heartbeat. */
  announceToVoters(voters: readonly DatacenterId[], now: InstantMs): void {
    for (const datacenter of voters) {
      if (datacenter !== this.#options.self) {
        this.tell(datacenter, now);
      }
    }
  }
}
