// Keeps apart the data of different histories. A cluster that is restored, or created again, keeps its name and often its addresses, so
// a node may hear from another history at any time. The transport tells the sender's history for every message, and delivers only what
// this gate admits.
//
// - Nodes of different histories ignore each other. Neither is "later", and wall time decides nothing.
// - An empty node joins the first history that answers its own query, so a caller that merely uses a peer's name cannot recruit it.
// - A cluster that was bootstrapped without hearing from every member is provisional towards those members. It stops if one of them has
//   an existing history (divergence/history-conflict.ts). Nodes share which members they have heard from since; that set only shrinks.
// - A node also tells the members that it has applied, even to a caller that it refuses. So a removed member, to which nothing is sent
//   any more, learns of its removal when it connects. It serves again once its own log has passed that position and names it.
import { createLogIndex, type DatacenterId, type InstantMs } from "@kvorum/base";
import {
  type ClusterState,
  encodeOrigin,
  findOriginIn,
  isSameHistory,
  readAppliedState,
  readClusterState,
} from "@kvorum/kv";
import { decodeConfiguration, membersOf } from "@kvorum/raft";
import { HISTORY_SUMMARY_INTERVAL_MS, OTHER_HISTORY_SHOWN_MS } from "../limits.ts";
import { isBlank } from "../log/hard-state.ts";
import { currentEpoch } from "../log/lineage.ts";
import type { Clock } from "../ports/clock.ts";
import type { HistoryStore } from "../ports/history-store.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { MessagePart, PeerMessage } from "../ports/peer-transport.ts";
import type { StateStore } from "../ports/state-store.ts";
import {
  createHistory,
  decodeHistory,
  encodeHistory,
  type History,
  type HistorySummary,
  type OtherHistory,
  type Removal,
  summaryOf,
} from "./history.ts";
import { formatHistoryId, historyOf, legacyHistoryId } from "./history-id.ts";
import { PeerReports } from "./peer-reports.ts";

export interface HistoryGateOptions {
  readonly self: DatacenterId;
  /** The datacenters in this node's settings. */
  readonly members: readonly DatacenterId[];
  readonly stores: {
    readonly state: Pick<StateStore, "read" | "usage">;
    readonly log: LogStore;
    readonly history: HistoryStore;
  };
  readonly clock: Pick<Clock, "now">;
  /** Becomes the cluster's id if this node is its first leader: 1 to LOG_INDEX_MAX, and different in every process. */
  readonly randomId: number;
}

export interface HistoryStatus extends HistorySummary {
  readonly unconfirmed: readonly DatacenterId[];
  /** The other histories that this node has heard from recently, and the one that stopped it. */
  readonly others: readonly OtherHistory[];
}

/** The replica's applied state. */
interface Applied {
  readonly cluster: ClusterState;
  readonly appliedIndex: number;
  readonly base: { readonly leaderTimeMs: number };
}

type AppliedAt = Pick<Removal, "epoch" | "index">;

export class HistoryGate {
  /** What the processes of this history report. */
  readonly reports: PeerReports;
  readonly #options: HistoryGateOptions;
  /** The history that this node has joined or applied. */
  #history: History | null;
  /** The history of its first entry, until an entry is applied. */
  #proposed: History | null = null;
  /** From a start on an empty disk until the peers have answered (blank-start.ts). */
  #isQuerying: boolean;
  /** The members that a cluster which this node bootstraps has not heard from. */
  #unheard: readonly DatacenterId[];
  readonly #others = new Map<DatacenterId, { readonly history: History; readonly heardAtMs: InstantMs }>();
  #summaryDueAtMs = Number.NEGATIVE_INFINITY;
  /** As of the last summary. */
  #cluster: ClusterState | null = null;
  /** The last value of `own`, and the history in it. */
  #told: { readonly history: History; readonly record: History } | null = null;
  #hasSaveFailed = false;
  #onStopped: () => void = () => undefined;

  constructor(options: HistoryGateOptions) {
    const { log, state, history } = options.stores;
    this.#options = options;
    this.reports = new PeerReports({ ...options, log, processId: options.randomId });
    this.#isQuerying = isBlank(log);
    this.#unheard = options.members.filter((member) => member !== options.self);
    this.#history = history.saved === null || this.#isQuerying ? null : decodeHistory(history.saved);
    const [cluster, base] = state.read((reader) => [readClusterState(reader), readAppliedState(reader)] as const);
    if (base.position.index > 0) {
      this.#summarize({ cluster, appliedIndex: base.position.index, base });
    }
  }

  /** What peers are told; null until the node has an entry or has joined a history. A new object whenever it changes. */
  get own(): History | null {
    const history = this.#proposed ?? this.#history;
    const report = this.reports.own;
    if (history === null || report === null) {
      return history;
    }
    if (this.#told?.history !== history || this.#told.record.report !== report) {
      this.#told = { history, record: { ...history, report } };
    }
    return this.#told.record;
  }

  /** Null until the node has joined a history or applied an entry. */
  get id(): string | null {
    return this.#history?.id ?? null;
  }

  get stoppedBy(): OtherHistory | null {
    return this.#history?.stoppedBy ?? null;
  }

  /** Set while this node must serve nothing, because the cluster continues without it. */
  get removal(): Removal | null {
    return this.#history?.removal ?? null;
  }

  get status(): HistoryStatus | null {
    if (this.#history === null) {
      return null;
    }
    const { id, lastIndex, lastCommitAtMs, sizeBytes, unconfirmed, stoppedBy } = this.#history;
    const others: OtherHistory[] = [];
    for (const [datacenter, { history, heardAtMs }] of this.#others) {
      if (this.#options.clock.now() < heardAtMs + OTHER_HISTORY_SHOWN_MS) {
        others.push({ datacenter, ...summaryOf(history) });
      }
    }
    if (stoppedBy !== null && !others.some(({ datacenter }) => datacenter === stoppedBy.datacenter)) {
      others.push(stoppedBy);
    }
    return { id, lastIndex, lastCommitAtMs, sizeBytes, unconfirmed, others };
  }

  /** The origin for the first entry, if this node becomes the first leader. */
  get newOrigin(): Uint8Array {
    return encodeOrigin({ id: formatHistoryId(this.#options.randomId), ancestors: [] });
  }

  /** The origin for the first entry, if this node begins an epoch before it has received any. */
  get joinedOrigin(): Uint8Array | undefined {
    return this.#history === null ? undefined : encodeOrigin({ id: this.#history.id, ancestors: [] });
  }

  onStopped(callback: () => void): void {
    this.#onStopped = callback;
  }

  /** @param unheard the members that have not reported an empty disk */
  blankStartEnded(unheard: readonly DatacenterId[]): void {
    this.#isQuerying = false;
    this.#unheard = unheard;
  }

  /** Called after every apply step. */
  learn(applied: Applied, now: InstantMs): void {
    const history = this.#history;
    if (applied.appliedIndex === 0) {
      this.#proposed = history?.stage === "committed" ? null : this.#findProposed();
    } else if (applied.appliedIndex !== history?.lastIndex) {
      const isRoutine = history !== null && history.lastCommitAtMs > 0 && history.stoppedBy === null;
      if (!isRoutine || history.removal !== null || applied.cluster !== this.#cluster || now >= this.#summaryDueAtMs) {
        this.#summaryDueAtMs = now + HISTORY_SUMMARY_INTERVAL_MS;
        this.#summarize(applied);
      }
    }
  }

  /** The history stays provisional only towards the members for which this returns true. */
  retainUnconfirmed(isUnconfirmed: (member: DatacenterId) => boolean): void {
    const history = this.#history;
    if (history !== null && !history.unconfirmed.every(isUnconfirmed)) {
      this.#save({ ...history, unconfirmed: history.unconfirmed.filter(isUnconfirmed) });
    }
  }

  /** The node has emptied its stores, and joins the history that stopped its own. */
  join({ id }: OtherHistory): void {
    this.#proposed = null;
    this.#others.clear();
    for (const member of this.#options.members) {
      this.reports.forget(member);
    }
    this.#save(createHistory(id, "joined"));
  }

  /** Whether a peer certainly has another history. */
  isOther(theirs: History | null): boolean {
    const own = this.#history;
    return own !== null && theirs !== null && theirs.stage !== "proposed" && !isSameHistory(own.id, theirs.id);
  }

  /** Records a peer of another history, which stops this one if it is provisional towards that peer. */
  meetOther(from: DatacenterId, theirs: History): void {
    const { self, clock } = this.#options;
    if (theirs.stage !== "committed") {
      return;
    }
    this.#others.set(from, { history: theirs, heardAtMs: clock.now() });
    // A restore of this history did not exist before it. Of two that are provisional towards each other, either may be the first.
    if (theirs.rootId !== this.id && !theirs.unconfirmed.includes(self) && theirs.stoppedBy === null) {
      this.#stopIfUnconfirmed({ datacenter: from, ...summaryOf(theirs) });
    }
  }

  /**
   * Records a node with which no messages are exchanged, because one of the two has no address of the other. If that node is in a later
   * epoch, no announcement will tell this one, so this one stops serving as if it had been removed.
   */
  meetUnconnected(from: DatacenterId, theirs: History): void {
    const own = this.#history;
    if (own === null || !isSameHistory(own.id, theirs.id)) {
      return;
    }
    if (theirs.members.includes(from) && theirs.removal === null) {
      this.reports.calledByUnlisted(from, theirs.report);
    }
    if (theirs.epoch > own.epoch || this.#omitsSelf(theirs)) {
      this.#stopIfNotOlder({ datacenter: from, epoch: theirs.epoch, index: theirs.lastIndex });
    }
  }

  /** Records the process at a peer's address, which has this history and has refused a connection. */
  meetRefuser(from: DatacenterId, theirs: History): void {
    if (this.#history !== null) {
      this.reports.answered(from, theirs.report);
    }
    this.meetUnconnected(from, theirs);
  }

  /** Whether a caller uses the name of a peer at whose address another process runs. */
  refusesDuplicate(from: DatacenterId, theirs: History | null): boolean {
    return this.reports.refusesDuplicate(from, theirs?.report);
  }

  /** Whether to deliver a message. @param theirs null: the sender has no history */
  admits(from: DatacenterId, theirs: History | null, message: PeerMessage | MessagePart): boolean {
    if (!this.#admitsHistory(from, theirs, message)) {
      return false;
    }
    // A node that has joined no history cannot tell which reports concern it.
    return (
      (this.#history === null && theirs?.stage === "committed") || this.reports.admits(from, theirs?.report, message)
    );
  }

  #admitsHistory(from: DatacenterId, theirs: History | null, message: PeerMessage | MessagePart): boolean {
    const own = this.#history;
    if (own === null) {
      // A claimant of an epoch learns the id even from a node without entries, since the primary region may be lost before it shipped any.
      const isClaimAnswer = theirs?.stage === "joined" && message.kind === "epoch_refused" && !this.#isQuerying;
      return theirs?.stage === "committed" || isClaimAnswer ? this.#admitsWhileEmpty(theirs, message) : true;
    }
    if (theirs !== null && isSameHistory(own.id, theirs.id)) {
      this.#meetOwn(from, own, theirs);
      return theirs.stage !== "joined" || !isFromLeader(message);
    }
    if (theirs !== null && theirs.stage !== "proposed") {
      this.meetOther(from, theirs);
      return false;
    }
    // The sender may yet join this history. But if it leads without this history's first entry, it is bootstrapping another.
    return !isFromLeader(message) && (theirs === null || message.kind !== "ship_entries");
  }

  #admitsWhileEmpty(theirs: History, { kind }: PeerMessage | MessagePart): boolean {
    if (theirs.stoppedBy !== null || (this.#isQuerying && kind !== "epoch_refused")) {
      return kind === "ping" || kind === "pong" || kind === "epoch_claim";
    }
    const { id, startedAtMs, unconfirmed } = theirs;
    this.#save({ ...createHistory(id, "joined"), startedAtMs, unconfirmed });
    return true;
  }

  #meetOwn(from: DatacenterId, own: History, theirs: History): void {
    if (theirs.stage === "joined") {
      // Its disk was replaced, if it had another history before.
      this.#others.delete(from);
    }
    if (own.unconfirmed.length > 0) {
      const isKnownThere = (member: DatacenterId): boolean =>
        theirs.stage === "committed" && !theirs.unconfirmed.includes(member);
      this.retainUnconfirmed((member) => member !== from && member !== this.#options.self && !isKnownThere(member));
    }
    if (theirs.stoppedBy !== null) {
      this.#stopIfUnconfirmed(theirs.stoppedBy);
    }
    if (this.#omitsSelf(theirs)) {
      this.#stopIfNotOlder({ datacenter: from, epoch: theirs.epoch, index: theirs.lastIndex });
    } else if (theirs.removal !== null && theirs.removal.epoch > own.epoch) {
      // A learner of a removed leader calls no other node, and would take that leader's log for the current one.
      this.#stopIfNotOlder(theirs.removal);
    }
  }

  #omitsSelf({ members }: Pick<History, "members">): boolean {
    return members.length > 0 && !members.includes(this.#options.self);
  }

  /** A peer that is behind this node may not know yet that this node was added. */
  #stopIfNotOlder(removal: Removal): void {
    const own = this.#history;
    if (own?.stage !== "committed" || isBefore(removal, { epoch: own.epoch, index: own.lastIndex })) {
      return;
    }
    if (own.removal === null || own.removal.epoch < removal.epoch) {
      this.#save({ ...own, removal });
      this.#onStopped();
    }
  }

  #stopIfUnconfirmed(existing: OtherHistory): void {
    const own = this.#history;
    if (own?.stoppedBy === null && own.unconfirmed.includes(existing.datacenter)) {
      this.#save({ ...own, stoppedBy: existing });
      this.#onStopped();
    }
  }

  #findProposed(): History | null {
    const { log } = this.#options.stores;
    const first = log.base.index === 0 && log.lastIndex > 0 ? log.entryAt(createLogIndex(1)) : undefined;
    if (first === undefined) {
      return null;
    }
    const id = findOriginIn(first)?.id ?? legacyHistoryId(null, 0);
    return this.#proposed?.id === id ? this.#proposed : createHistory(id, "proposed");
  }

  #summarize({ cluster, appliedIndex, base }: Applied): void {
    const { id, ancestors } = historyOf(cluster);
    const known = this.#history !== null && isSameHistory(this.#history.id, id) ? this.#history : null;
    // A restore is the operator's decision, and a cluster of an earlier release counts as established.
    const isBootstrapped = cluster.origin?.id === id && ancestors.length === 0;
    const epoch = currentEpoch(cluster.lineage);
    const members = cluster.configuration === null ? [] : membersOf(decodeConfiguration(cluster.configuration));
    const removal = known?.removal ?? null;
    const isMemberAgain =
      removal !== null && !isBefore({ epoch, index: appliedIndex }, removal) && !this.#omitsSelf({ members });
    this.#cluster = cluster;
    this.#proposed = null;
    this.#history = {
      id,
      stage: "committed",
      lastIndex: appliedIndex,
      lastCommitAtMs: base.leaderTimeMs,
      sizeBytes: this.#options.stores.state.usage.inUseBytes,
      rootId: ancestors.at(-1)?.history ?? id,
      startedAtMs: cluster.startedAtMs ?? 0,
      unconfirmed: known?.unconfirmed ?? (isBootstrapped ? this.#unheard : []),
      stoppedBy: known?.stoppedBy ?? null,
      epoch,
      members,
      removal: isMemberAgain ? null : removal,
    };
    if (known?.stage !== "committed" || known.id !== id || isMemberAgain || this.#hasSaveFailed) {
      this.#save(this.#history);
    }
  }

  /** A full disk must not stop the node, so a failed save is retried with the next summary. */
  #save(history: History): void {
    this.#history = history;
    this.#hasSaveFailed = false;
    this.#options.stores.history.save(encodeHistory(history)).catch(() => {
      this.#hasSaveFailed = true;
    });
  }
}

function isBefore(one: AppliedAt, other: AppliedAt): boolean {
  return one.epoch < other.epoch || (one.epoch === other.epoch && one.index < other.index);
}

const LEADER_MESSAGES: ReadonlySet<string> = new Set(["append", "heartbeat", "snapshot_notice", "timeout_now"]);

function isFromLeader(message: PeerMessage | MessagePart): boolean {
  return message.kind === "raft" && LEADER_MESSAGES.has(message.message.kind);
}
