// Decides whether a voter may lead, by the commits that its peers report (peer-reports.ts), and sends the pings that fetch those reports.
//
// A process that has just started cannot know whether its disk was rolled back. So it neither leads nor votes until every peer has
// answered, it has followed a leader, or a timeout has passed. Later elections wait for no peer. A leader keeps asking, so that it stops
// when a peer with other commits returns. A pong travels on the caller's stream, so a host that was replaced gets one too.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import type { LogEnd } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import type { HistoryGate } from "../history/history-gate.ts";
import type { PeerConflict } from "../history/peer-reports.ts";
import { PEER_POLL } from "../limits.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { PeerTransport } from "../ports/peer-transport.ts";
import type { LearnerRole } from "../roles/learner-role.ts";
import type { VoterRole } from "../roles/voter-role.ts";

interface LeadershipGuardOptions {
  readonly self: DatacenterId;
  readonly membership: Pick<Membership, "peers">;
  readonly log: Pick<LogStore, "lineage">;
  readonly transport: Pick<PeerTransport, "send">;
  /** Absent without peers. */
  readonly histories?: Pick<HistoryGate, "reports" | "removal"> | undefined;
}

export class LeadershipGuard {
  readonly #options: LeadershipGuardOptions;
  readonly #lastPings = new Map<DatacenterId, { readonly id: number; readonly atMs: number }>();
  #hasHadLeader = false;
  #nextRoundAtMs = Number.NEGATIVE_INFINITY;
  #isUrgent = false;
  /** The timeout after the start is counted in rounds, so that time in which the process did not run does not count. */
  #rounds = 0;

  constructor(options: LeadershipGuardOptions) {
    this.#options = options;
  }

  /** Routine pings need no timer: Raft wakes a leader often enough. */
  get wakeAtMs(): number {
    return this.#isUrgent ? this.#nextRoundAtMs : Number.POSITIVE_INFINITY;
  }

  mayLead(voter: DatacenterId, end: LogEnd): boolean {
    const { histories, log } = this.#options;
    // A former primary that was removed serves nothing. It needs a leader to apply its last writes, so that a backup has them.
    if (histories === undefined || (histories.removal !== null && histories.removal.epoch > log.lineage.epoch)) {
      return true;
    }
    // After a fork in an earlier epoch the operator has chosen a copy, by a forced failover.
    const isResolved = ({ kind, epoch }: PeerConflict): boolean => kind === "forked" && epoch < log.lineage.epoch;
    return !this.#isStarting && histories.reports.conflictsOf(voter, end).every(isResolved);
  }

  /** For the status. A peer that is ahead of a learner, or of a voter with a leader, is only replication lag. */
  conflicts(role: VoterRole | LearnerRole): readonly PeerConflict[] {
    const { self, histories } = this.#options;
    const conflicts = histories?.reports.conflictsOf(self, { lastIndex: role.lastIndex, lastTerm: role.term }) ?? [];
    return conflicts.filter(({ kind }) => kind !== "ahead" || (role.kind === "voter" && role.leader === null));
  }

  tick(role: VoterRole | LearnerRole, now: InstantMs): void {
    const { histories, transport } = this.#options;
    if (histories === undefined || now < this.#nextRoundAtMs) {
      return;
    }
    const { reports } = histories;
    this.#hasHadLeader ||= role.isLeader || (role.leader !== null && Number.isFinite(reports.heardAtMs(role.leader)));
    this.#rounds += 1;
    this.#isUrgent = this.#isStarting || (role.kind === "voter" && role.leader === null);
    this.#nextRoundAtMs = now + PEER_POLL.roundMs;
    const pingId = reports.nextPingId();
    const conflicts = this.conflicts(role);
    // A peer needs a round trip of its own to recognize a clone, so a process that has just started asks again after an answer.
    const isStarting = this.#isStarting;
    for (const peer of this.#others) {
      const heardAtMs = reports.heardAtMs(peer);
      const last = this.#lastPings.get(peer) ?? { id: 0, atMs: Number.NEGATIVE_INFINITY };
      const isUnheard = !Number.isFinite(heardAtMs);
      const isNeededNow =
        reports.hasUnverifiedCaller(peer, last.id) ||
        (this.#isUrgent && (isUnheard || (isStarting && !reports.hasConfirmed(peer))));
      const isWatched =
        role.isLeader || this.#isUrgent || isUnheard || conflicts.some(({ datacenter }) => datacenter === peer);
      const isNeededAgain = reports.hasUnverifiedCaller(peer) || (isWatched && now >= heardAtMs + PEER_POLL.silenceMs);
      if (isNeededNow || (isNeededAgain && now >= last.atMs + PEER_POLL.silenceMs)) {
        this.#lastPings.set(peer, { id: pingId, atMs: now });
        transport.send(peer, { kind: "ping", pingId });
      }
    }
  }

  get #isStarting(): boolean {
    return (
      !this.#hasHadLeader &&
      this.#rounds <= PEER_POLL.startRounds &&
      this.#others.some((peer) => !this.#options.histories?.reports.hasConfirmed(peer))
    );
  }

  get #others(): readonly DatacenterId[] {
    const { self, membership } = this.#options;
    return membership.peers.map(({ datacenter }) => datacenter).filter((peer) => peer !== self);
  }
}
