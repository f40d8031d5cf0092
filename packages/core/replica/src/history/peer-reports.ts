// Compares this node's log with the commits that its peers report, so that it does not lead on the word of its own disk alone.
//
// Raft assumes that a disk forgets nothing, and that a name belongs to one process. A rollback, the loss of most voters' disks or a
// clone breaks that, and only another node can notice. In a healthy cluster a leader has every commit (Raft §5.4.3), so refusing to lead
// without one never prevents an election that Raft allows.
//
// A report counts only if its process has answered a ping at the peer's configured address. Otherwise any forgotten host could stop the
// cluster. It stays in force until that address reports otherwise, because a commit does not cease to exist when its node stops.
import { createLogIndex, type DatacenterId, type InstantMs, isSameList, KvorumError } from "@kvorum/base";
import { checksumOf, type LogEnd } from "@kvorum/raft";
import { HISTORY_SUMMARY_INTERVAL_MS, OTHER_HISTORY_SHOWN_MS, PEER_POLL, PEER_PROCESSES_MAX } from "../limits.ts";
import type { Clock } from "../ports/clock.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { MessagePart, PeerMessage } from "../ports/peer-transport.ts";
import type { CommitPoint, ProcessReport } from "./process-report.ts";

/** Why a peer's report keeps this node from leading, or from exchanging data with that peer. */
export interface PeerConflict {
  /**
   * `ahead`: the peer has a later commit or epoch. `forked`: both have committed an entry at `index`, and the entries differ.
   * `duplicate`: the peer reaches another process under this node's name.
   */
  readonly kind: "ahead" | "forked" | "duplicate";
  readonly datacenter: DatacenterId;
  /** Of the peer's last commit. The index is 0 if the peer has reported none. */
  readonly epoch: number;
  readonly index: number;
}

interface Peer {
  /** Of the process at the peer's address; null if it is empty, or of an earlier release. */
  report: ProcessReport | null;
  /** -Infinity until the address has answered. */
  heardAtMs: number;
  /** The other processes that have called under this name, each with the last ping before its call. */
  readonly callers: Map<number, number>;
  duplicates: readonly number[];
}

interface PeerReportsOptions {
  readonly self: DatacenterId;
  readonly processId: number;
  readonly log: LogStore;
  readonly clock: Pick<Clock, "now">;
}

/** Above the ids of link measurements. Release 0.12.0 reserves the ids from 2^40. */
const PING_ID_MIN = 2 ** 32;

export class PeerReports {
  readonly #options: PeerReportsOptions;
  readonly #peers = new Map<DatacenterId, Peer>();
  readonly #refusedAtMs = new Map<DatacenterId, number>();
  /** Whether each reported commit differs from the one here, so that the log is read once per report and not per message. */
  #forks = new WeakMap<CommitPoint, boolean>();
  #own: ProcessReport | null = null;
  #ownAtMs = Number.NEGATIVE_INFINITY;
  #commitIndex = 0;
  readonly #start: { readonly atMs: number; readonly lastIndex: number };
  #pingId = PING_ID_MIN;

  constructor(options: PeerReportsOptions) {
    this.#options = options;
    this.#start = { atMs: options.clock.now(), lastIndex: options.log.lastIndex };
  }

  /** Null until the replica runs. A new object whenever it changes. */
  get own(): ProcessReport | null {
    return this.#own;
  }

  /** Called after every step. A busy replica renews its report at intervals, and for every ping. */
  update(commitIndex: number, regionLeaseMs: number, now: InstantMs): void {
    this.#commitIndex = commitIndex;
    const isDue = this.#isOutdated && now >= this.#ownAtMs + HISTORY_SUMMARY_INTERVAL_MS;
    if (isDue || regionLeaseMs !== this.#own?.regionLeaseMs) {
      this.#renew(regionLeaseMs);
    }
  }

  /** A role change may have cut or replaced the log. */
  logChanged(commitIndex: number): void {
    this.#commitIndex = commitIndex;
    this.#forks = new WeakMap();
    this.#renew();
  }

  /** The id for the next round of pings. */
  nextPingId(): number {
    return ++this.#pingId;
  }

  heardAtMs(peer: DatacenterId): number {
    return this.#peerOf(peer).heardAtMs;
  }

  /** Whether the peer has answered and, if it can tell, has found this process at its address for this node. */
  hasConfirmed(datacenter: DatacenterId): boolean {
    const { report, heardAtMs } = this.#peerOf(datacenter);
    const isNew = this.#start.lastIndex === 0;
    return Number.isFinite(heardAtMs) && (report === null || isNew || report.reached.includes(this.#options.processId));
  }

  /** Whether a ping must show if a caller is the process at this peer's address. @param pingId counts only callers since that ping */
  hasUnverifiedCaller(peer: DatacenterId, pingId = 0): boolean {
    return [...this.#peerOf(peer).callers.values()].some((id) => id >= pingId);
  }

  findRegionLeaseMs(peer: DatacenterId): number | undefined {
    return (peer === this.#options.self ? this.#own : this.#peerOf(peer).report)?.regionLeaseMs;
  }

  /** Called when an operator has given or removed the peer's address, and when this node changes its history. */
  forget(peer: DatacenterId): void {
    this.#peers.delete(peer);
    this.#renew();
  }

  /** Whether the caller is not the process at its peer's address. Such a call is recorded for the status. */
  refusesDuplicate(from: DatacenterId, report: ProcessReport | undefined): boolean {
    const isDuplicate = report !== undefined && this.#peerOf(from).duplicates.includes(report.processId);
    if (isDuplicate) {
      this.#refusedAtMs.set(from, this.#options.clock.now());
    }
    return isDuplicate;
  }

  /** The names under which a second process has called recently. */
  get duplicateCallers(): readonly DatacenterId[] {
    return [...this.#refusedAtMs].flatMap(([name, atMs]) =>
      this.#options.clock.now() < atMs + OTHER_HISTORY_SHOWN_MS ? [name] : [],
    );
  }

  /** Records the report that came with a message. @returns whether to deliver the message */
  admits(from: DatacenterId, report: ProcessReport | undefined, message: PeerMessage | MessagePart): boolean {
    if (message.kind === "pong") {
      this.answered(from, report, message.pingId);
      return true;
    }
    if (report !== undefined) {
      this.#called(this.#peerOf(from), report);
    }
    if (message.kind === "ping") {
      if (this.#isOutdated) {
        this.#renew();
      }
      return true;
    }
    return !(this.refusesDuplicate(from, report) || (report?.commit && this.#isForked(report.commit)));
  }

  /** The process at the peer's address has answered a ping, or has refused a connection. */
  answered(from: DatacenterId, report: ProcessReport | undefined, pingId = 0): void {
    // A wrong address leads to another member, which proves nothing about this one.
    if (report !== undefined && report.datacenter !== from) {
      return;
    }
    const peer = this.#peerOf(from);
    const isOtherProcess = report?.processId !== peer.report?.processId;
    this.#take(peer, report ?? null);
    // These called before the ping was sent, so none of them is a successor of the process that has answered it.
    const checked = [...peer.callers].flatMap(([caller, calledAfter]) =>
      calledAfter < pingId || caller === report?.processId ? [caller] : [],
    );
    for (const caller of checked) {
      peer.callers.delete(caller);
    }
    const duplicates = [...peer.duplicates, ...checked]
      .filter((id) => id !== report?.processId)
      .slice(-PEER_PROCESSES_MAX);
    if (isOtherProcess || !isSameList(duplicates, peer.duplicates)) {
      peer.duplicates = duplicates;
      this.#renew();
    }
  }

  /**
   * The settings may have been rolled back with the disk, and lack a member that was added since. Its later commit counts without a
   * ping, but only shortly after the start.
   */
  calledByUnlisted(from: DatacenterId, report: ProcessReport | undefined): void {
    const isEarly = this.#options.clock.now() < this.#start.atMs + PEER_POLL.unlistedCallerMs;
    if (isEarly && report?.commit && report.commit.index > this.#start.lastIndex) {
      this.#take(this.#peerOf(from), report);
    }
  }

  /** What the peers' reports have against the leadership of a voter whose log ends there. */
  conflictsOf(voter: DatacenterId, end: LogEnd): readonly PeerConflict[] {
    const conflicts: PeerConflict[] = [];
    for (const [datacenter, { report }] of this.#peers) {
      const kind = report && this.#findConflict(report, voter, end);
      if (report !== null && kind !== null) {
        conflicts.push({ kind, datacenter, epoch: report.commit?.epoch ?? 0, index: report.commit?.index ?? 0 });
      }
    }
    return conflicts;
  }

  #findConflict({ commit, duplicates }: ProcessReport, voter: DatacenterId, end: LogEnd): PeerConflict["kind"] | null {
    const { self, processId, log } = this.#options;
    if (voter === self && duplicates.includes(processId)) {
      return "duplicate";
    }
    if (commit === null) {
      return null;
    }
    if (this.#isForked(commit)) {
      return "forked";
    }
    if (commit.epoch !== log.lineage.epoch) {
      return commit.epoch > log.lineage.epoch ? "ahead" : null;
    }
    const hasOtherEntry = voter === self && commit.index > this.#commitIndex && this.#differs(commit);
    return end.lastIndex < commit.index || end.lastTerm < commit.term || hasOtherEntry ? "ahead" : null;
  }

  #called(peer: Peer, report: ProcessReport): void {
    const { processId } = report;
    if (processId === peer.report?.processId) {
      this.#take(peer, report);
    } else if (
      !peer.callers.has(processId) &&
      !peer.duplicates.includes(processId) &&
      peer.callers.size < PEER_PROCESSES_MAX
    ) {
      peer.callers.set(processId, this.#pingId);
    }
  }

  #take(peer: Peer, report: ProcessReport | null): void {
    peer.heardAtMs = this.#options.clock.now();
    if (report === null || report.processId !== peer.report?.processId || report.sequence > peer.report.sequence) {
      peer.report = report;
    }
  }

  /** Only the node with the later commit can tell. */
  #isForked(commit: CommitPoint): boolean {
    if (commit.index > this.#commitIndex) {
      return false;
    }
    return this.#forks.getOrInsertComputed(commit, () => this.#differs(commit));
  }

  /** An entry of another epoch is on a branch of a forced failover, which announcements resolve. */
  #differs(theirs: CommitPoint): boolean {
    const own = this.#findPoint(theirs.index);
    if (own === null) {
      return false;
    }
    if (own.epoch !== theirs.epoch) {
      return theirs.epoch === this.#options.log.lineage.epoch;
    }
    return (
      own.term !== theirs.term ||
      (own.checksum !== null && theirs.checksum !== null && own.checksum !== theirs.checksum)
    );
  }

  /** Null if the entry was compacted or cannot be read. The components that need a damaged entry report the damage. */
  #findPoint(index: number): CommitPoint | null {
    const { log } = this.#options;
    if (index === 0 || index < log.base.index || index > log.lastIndex) {
      return null;
    }
    try {
      const entry = log.entryAt(createLogIndex(index));
      const { epoch, term } = entry ?? log.base;
      return { epoch, term, index, checksum: entry === undefined ? null : checksumOf(entry) };
    } catch (error) {
      if (["data_corrupt", "disk_full", "disk_failed"].includes(KvorumError.from(error).code)) {
        return null;
      }
      throw error;
    }
  }

  get #isOutdated(): boolean {
    return this.#commitIndex !== (this.#own?.commit?.index ?? 0);
  }

  #renew(regionLeaseMs = this.#own?.regionLeaseMs): void {
    const { self, processId, clock } = this.#options;
    if (regionLeaseMs !== undefined) {
      const duplicates = [...this.#peers.values()].flatMap((peer) => peer.duplicates);
      this.#ownAtMs = clock.now();
      this.#own = {
        datacenter: self,
        processId,
        sequence: (this.#own?.sequence ?? 0) + 1,
        regionLeaseMs,
        reached: [...this.#peers.values()].flatMap(({ report }) => report?.processId ?? []),
        duplicates,
        commit: this.#findPoint(this.#commitIndex),
      };
    }
  }

  #peerOf(datacenter: DatacenterId): Peer {
    return this.#peers.getOrInsertComputed(datacenter, () => ({
      report: null,
      heardAtMs: Number.NEGATIVE_INFINITY,
      callers: new Map(),
      duplicates: [],
    }));
  }
}
