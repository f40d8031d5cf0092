// Keeps a learner subscribed to the best responsive source: one active subscription, and at most one on trial.
//
// A trial lets a learner switch back to its relay, or to a new leader, without a gap: it pulls from the better
// source under a new subscription, and ends the old one only when the new source has responded and is not behind.
//
// A source that has announced entries is given longer than a silent one: on a thin link a single frame takes seconds, and pulling
// elsewhere would send it twice.
import {
  addMs,
  createInstantMs,
  createLogIndex,
  type DatacenterId,
  type Epoch,
  type InstantMs,
  type LogIndex,
} from "@kvorum/base";
import type { PendingRequests } from "../cluster/pending-requests.ts";
import {
  DURABLE_REPORT_REPEAT_MS,
  IDLE_PROVEN_AGE_MS_MAX,
  PROGRESS_TIMEOUT_MS_MAX,
  SHIP_CREDIT_BYTES,
  SHIP_CREDIT_INTERVAL_MS,
  SHIP_FIRST_ANSWER_MS_MAX,
  SHIP_HEARTBEAT_IDLE_INTERVAL_MS,
  SHIP_HEARTBEAT_INTERVAL_MS,
  SHIP_RELAY_AGE_MS_MAX,
  SHIP_SILENCE_MS_MAX,
  SHIP_VOTER_AGE_MS_MAX,
  SNAPSHOT_RELAY_WAIT_MS,
  TRANSFER_WINDOW_BYTES_MAX,
} from "../limits.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { PeerTransport, ShipLaneMessage, ShippedEntries } from "../ports/peer-transport.ts";
import { ProgressTimeout } from "../transfer/progress-timeout.ts";
import type { SourceRanking } from "./source-ranking.ts";

export interface SourceFollowerOptions {
  readonly transport: PeerTransport;
  readonly observer: ReplicaObserver;
  /** The sources, best first, given the leader known to the learner. */
  readonly sources: (leader: DatacenterId | null) => SourceList;
  /** Tracks failed sources; outlives this role. */
  readonly ranking: SourceRanking;
  readonly pendingRequests: PendingRequests;
  readonly position: () => LogPosition;
  /** Called when a message with this local timestamp is sent. */
  readonly onRequestSent: (at: InstantMs) => void;
  readonly now: InstantMs;
}

export interface SourceList {
  readonly byPreference: readonly DatacenterId[];
  /** Sources whose freshness does not depend on another source. */
  readonly voters: readonly DatacenterId[];
  /** The datacenters of this region that may relay to this learner. */
  readonly relays: readonly DatacenterId[];
  /** The learners of this region. */
  readonly siblings: readonly DatacenterId[];
  /** The siblings to which this learner normally relays. */
  readonly laterSiblings: readonly DatacenterId[];
}

/** Where the learner's log ends. */
export interface LogPosition {
  readonly receivedIndex: LogIndex;
  /** On disk. */
  readonly durableIndex: LogIndex;
  /** Epoch of that entry. */
  readonly receivedEpoch: Epoch;
  /** The learner's epoch: it accepts entries only from sources in the same epoch. */
  readonly epoch: Epoch;
}

interface Subscription {
  readonly id: number;
  readonly source: DatacenterId;
  startedAtMs: InstantMs;
  /** The time of the last response; initially the start time. */
  heardAtMs: InstantMs;
  /** When it last delivered a new entry; initially the start time. */
  broughtAtMs: InstantMs;
  /** The commit index of its last message. */
  announcedIndex: number;
  /** The source's last message announced entries which it did not send: a relay is still receiving them. */
  isSourceBehind: boolean;
  /** A trial of a source that failed of late: it must know of entries that the learner lacks. */
  readonly isEarly?: true;
  /** The last credit asked for heartbeats at the idle rate. */
  isIdle: boolean;
}

/** The learner's state, as input to source selection. */
export interface SourceView {
  readonly now: InstantMs;
  readonly leader: DatacenterId | null;
  /** When the log was last proven complete, by the local clock; NaN if unknown. */
  readonly asOfMs: InstantMs;
}

export class SourceFollower {
  readonly #options: SourceFollowerOptions;
  #active: Subscription | null = null;
  #trial: Subscription | null = null;
  #wakeAtMs: InstantMs;
  #isIdle = false;
  /** The last trial that timed out. If its entries arrive after all, its link is thin, and later trials get more time. */
  #lateTrial: Subscription | null = null;
  #trialMsMin = 0;
  #hasLostSource = false;
  /** As of the last tick. */
  #sources: SourceList = { byPreference: [], voters: [], relays: [], siblings: [], laterSiblings: [] };
  readonly #timeout = new ProgressTimeout();
  /** Until then it pulls only from its relays; null unless it needs a snapshot. */
  #awaitsRelayUntilMs: InstantMs | null = null;
  /** Flushed, and not yet returned to the source's window. */
  #creditBytes = 0;
  #creditDueAtMs = Number.POSITIVE_INFINITY;
  #creditedAtMs = Number.NEGATIVE_INFINITY;
  /** The last report to each voter that is not the source. */
  readonly #reports = new Map<DatacenterId, { readonly durableIndex: LogIndex; readonly atMs: InstantMs }>();

  constructor(options: SourceFollowerOptions) {
    this.#options = options;
    this.#wakeAtMs = options.now;
  }

  get source(): DatacenterId | null {
    return this.#active?.source ?? null;
  }

  get wakeAtMs(): InstantMs {
    return createInstantMs(Math.min(this.#wakeAtMs, this.#creditDueAtMs));
  }

  /** Leaving the idle state is reported to the source at once. */
  setIdle(isIdle: boolean): void {
    if (this.#isIdle && !isIdle) {
      this.#wakeAtMs = this.#options.now;
    }
    this.#isIdle = isIdle;
  }

  /** Ends all subscriptions. */
  stop(): void {
    for (const subscription of [this.#active, this.#trial]) {
      if (subscription !== null) {
        this.#stop(subscription);
      }
    }
    this.#active = null;
    this.#trial = null;
  }

  /** Whether the source is a learner of this region that would normally pull from this one. */
  get followsLaterSibling(): boolean {
    return this.#active !== null && this.#sources.laterSiblings.includes(this.#active.source);
  }

  /** A source timed out, and none has delivered since. */
  get hasLostSource(): boolean {
    return this.#hasLostSource;
  }

  /**
   * Whether the entries belong to the active subscription; a successful trial becomes active. Precondition: they were
   * requested.
   */
  accepts(source: DatacenterId, message: ShippedEntries, now: InstantMs): boolean {
    if (message.subscription === this.#trial?.id) {
      this.#verifyTrial(this.#trial, message, now);
    }
    if (message.subscription !== this.#active?.id) {
      this.hearAbandoned(source, message, now);
      return false;
    }
    // A successful trial first delivers entries that the former source has sent meanwhile. They show progress too.
    if (message.entries.length > 0) {
      this.#brought(this.#active, now);
    }
    if ((message.entries.at(-1)?.index ?? 0) > this.#options.position().receivedIndex) {
      this.#awaitsRelayUntilMs = null;
    }
    this.#active.heardAtMs = now;
    this.#active.announcedIndex = message.commitIndex;
    this.#active.isSourceBehind = message.entries.length === 0 && message.commitIndex >= message.nextIndex;
    this.#hasLostSource &&= message.commitIndex > this.#options.position().receivedIndex;
    if (this.#active.isIdle) {
      // An idle learner ticks when a heartbeat wakes it. Its own timer matters only if the heartbeat is late.
      this.#wakeAtMs = now;
    }
    this.#options.ranking.answered(this.#active.source);
    return true;
  }

  /**
   * Whether to fetch the snapshot that this source offers. One from another region is declined at first, so that it crosses the
   * WAN once, to the relay.
   */
  wantsSnapshotFrom(source: DatacenterId, now: InstantMs): boolean {
    if (this.#sources.relays.length === 0 || this.#sources.relays.includes(source)) {
      return true;
    }
    this.#awaitsRelayUntilMs ??= addMs(now, SNAPSHOT_RELAY_WAIT_MS);
    return now >= this.#awaitsRelayUntilMs;
  }

  /** Handles the source's termination of a subscription. */
  refused(message: Extract<ShipLaneMessage, { kind: "ship_refused" }>, now: InstantMs): void {
    if (message.subscription === this.#trial?.id) {
      this.#failed(this.#trial, now);
      this.#trial = null;
    } else if (message.subscription === this.#active?.id) {
      const { source } = this.#active;
      if (
        this.#awaitsRelayUntilMs !== null &&
        message.reason === "overloaded" &&
        this.#sources.relays.includes(source)
      ) {
        this.#awaitsRelayUntilMs = addMs(now, SNAPSHOT_RELAY_WAIT_MS);
        // The subscription stays unanswered, so its pull is repeated until the relay can serve it.
        Object.assign(this.#active, { startedAtMs: now, heardAtMs: now, broughtAtMs: now });
        return;
      }
      this.#options.observer.event("ship_refused", { source, reason: message.reason });
      this.#wakeAtMs = this.#active.isIdle ? now : this.#wakeAtMs;
      this.#failed(this.#active, now);
      this.#active = null;
    }
  }

  /** Records entries of an ended subscription. The current one's response is queued behind them, and a restart would add to that queue. */
  hearAbandoned(source: DatacenterId, { subscription, entries, commitIndex }: ShippedEntries, now: InstantMs): void {
    if (subscription === this.#lateTrial?.id) {
      this.#trialMsMin = Math.min(PROGRESS_TIMEOUT_MS_MAX, 2 * (now - this.#lateTrial.startedAtMs));
    }
    if (source === this.#active?.source && entries.length > 0) {
      this.#active.announcedIndex = commitIndex;
      this.hear(source, now);
    }
  }

  /** Records a partial message from this source. Only shipped entries, which respond to a pull, are ever that large. */
  hear(source: DatacenterId, now: InstantMs): void {
    for (const subscription of [this.#active, this.#trial]) {
      if (subscription?.source === source) {
        this.#brought(subscription, now);
        subscription.heardAtMs = now;
      }
    }
  }

  /** Credit waits for the next heartbeat unless the window needs it, or the source is a voter, which derives RPO exposure from it. */
  flushed(bytes: number, now: InstantMs): void {
    this.#creditBytes += bytes;
    if (this.#active !== null && this.#sources.voters.includes(this.#active.source)) {
      this.#creditDueAtMs = this.#creditedAtMs + SHIP_CREDIT_INTERVAL_MS;
    }
    if (this.#creditBytes >= SHIP_CREDIT_BYTES || now >= this.#creditDueAtMs) {
      this.#sendCredit({ isIdle: false, now });
    }
  }

  /**
   * Answers the heartbeat of a voter that is not the source with the durable index. A former source would otherwise count all later
   * entries as data at risk. A learner that pulls within its region leaves this to its relay.
   */
  reportDurableTo(voter: DatacenterId, now: InstantMs): void {
    const active = this.#active;
    const { durableIndex } = this.#options.position();
    const last = this.#reports.get(voter);
    const isDue = last?.durableIndex !== durableIndex || now - last.atMs >= DURABLE_REPORT_REPEAT_MS;
    if (isDue && active !== null && active.source !== voter && !this.#sources.siblings.includes(active.source)) {
      this.#reports.set(voter, { durableIndex, atMs: now });
      // The voter does not know this subscription, so it only records the index.
      this.#options.transport.send(voter, {
        kind: "ship_credit",
        subscription: active.id,
        bytes: 0,
        durableIndex,
        askedAtMs: now,
        isIdle: true,
      });
    }
  }

  /** After message loss, pulls from the same source again, starting at the first missing entry. */
  pullAgain(now: InstantMs): void {
    if (this.#active !== null) {
      this.#options.pendingRequests.close(this.#active.id);
      this.#active = this.#pull(this.#active.source, now);
    }
  }

  tick(view: SourceView): void {
    const { now } = view;
    if (now >= this.#creditDueAtMs) {
      this.#sendCredit({ isIdle: false, now });
    }
    if (now < this.#wakeAtMs) {
      return;
    }
    this.#wakeAtMs = addMs(now, SHIP_HEARTBEAT_INTERVAL_MS);
    this.#sources = this.#options.sources(view.leader);
    const { byPreference, voters, relays } = this.#sources;
    const sources = now < (this.#awaitsRelayUntilMs ?? now) && relays.length > 0 ? relays : byPreference;
    this.#leaveSilentSources(view, voters);
    this.#repeatUnansweredPulls(now);
    if (this.#active === null) {
      this.#begin(this.#options.ranking.first(sources), now);
      return;
    }
    const candidates = this.#candidates(sources, this.#active);
    if (this.#trial !== null && candidates !== sources && !candidates.includes(this.#trial.source)) {
      this.#stop(this.#trial);
      this.#trial = null;
    }
    this.#trial ??= this.#beginTrial(candidates, this.#active, view);
    // An empty credit is a keep-alive, sent even when nothing was shipped for a while.
    const isHealthy =
      now - this.#active.heardAtMs <= SHIP_HEARTBEAT_INTERVAL_MS && now - view.asOfMs <= IDLE_PROVEN_AGE_MS_MAX;
    const isIdle = this.#isIdle && isHealthy && this.#trial === null;
    this.#sendCredit({ isIdle, now });
    this.#wakeAtMs = addMs(this.#wakeAtMs, isIdle ? SHIP_HEARTBEAT_IDLE_INTERVAL_MS : 0);
  }

  /**
   * While a backlog arrives over the WAN, from a voter or through a sibling that stands in for the relay, only a relay may take over:
   * another source would resend what is in flight. A learner of another region is only a fallback. It may be behind itself, so that
   * the backlog would never end.
   */
  #candidates(sources: readonly DatacenterId[], { source, announcedIndex }: Subscription): readonly DatacenterId[] {
    const hasBacklog = announcedIndex > this.#options.position().receivedIndex;
    const isRemoteVoter = this.#sources.voters.includes(source) && !this.#sources.siblings.includes(source);
    const keepsSource = hasBacklog && (isRemoteVoter || this.followsLaterSibling);
    return keepsSource && sources.includes(source) ? [...this.#sources.relays, source] : sources;
  }

  /**
   * A better source that failed of late is tried early in two cases: the learner is cut off, and should notice at once when that
   * ends; or it has a backlog, which should cross the WAN only to its relay.
   */
  #beginTrial(
    sources: readonly DatacenterId[],
    active: Subscription,
    { now, asOfMs }: SourceView,
  ): Subscription | null {
    const { ranking, position } = this.#options;
    const better = ranking.better(sources, active.source, now);
    if (better !== undefined) {
      return this.#pull(better, now);
    }
    const failed = sources.slice(0, sources.indexOf(active.source));
    const relays =
      active.announcedIndex > position().receivedIndex ? failed.filter((it) => this.#sources.relays.includes(it)) : [];
    const early = ranking.first(now - asOfMs > SHIP_RELAY_AGE_MS_MAX ? failed : relays);
    return early === undefined ? null : { ...this.#pull(early, now), isEarly: true };
  }

  #sendCredit({ isIdle, now }: { readonly isIdle: boolean; readonly now: InstantMs }): void {
    const { transport, position, onRequestSent } = this.#options;
    const bytes = this.#creditBytes;
    this.#creditBytes = 0;
    this.#creditDueAtMs = Number.POSITIVE_INFINITY;
    if (this.#active !== null) {
      const { id: subscription, source } = this.#active;
      const { durableIndex } = position();
      this.#active.isIdle = isIdle;
      this.#creditedAtMs = now;
      onRequestSent(now);
      transport.send(source, { kind: "ship_credit", subscription, durableIndex, bytes, isIdle, askedAtMs: now });
    }
  }

  #begin(source: DatacenterId | undefined, now: InstantMs): void {
    if (source !== undefined) {
      // A source keeps one subscription per learner.
      this.#active = this.#trial?.source === source ? this.#trial : this.#pull(source, now);
      this.#trial = this.#trial === this.#active ? null : this.#trial;
      this.#options.observer.event("ship_source", { source });
    }
  }

  #leaveSilentSources({ now, asOfMs }: SourceView, voters: readonly DatacenterId[]): void {
    if (this.#trial !== null && this.#hasTimedOut(this.#trial, now)) {
      this.#lateTrial = this.#trial;
      this.#failed(this.#trial, now);
      this.#trial = null;
    }
    if (this.#active === null) {
      return;
    }
    const { source, heardAtMs, broughtAtMs, announcedIndex, isSourceBehind } = this.#active;
    const isExpecting = announcedIndex > this.#options.position().receivedIndex;
    const waitMs = isExpecting ? this.#timeout.durationMs : 0;
    const freshAtMs = asOfMs > broughtAtMs ? asOfMs : broughtAtMs;
    // A responsive source may itself be partitioned: a relay from its source, a voter from the current leader. One that
    // delivers entries, however late, is not: pulling them elsewhere would send them twice over a slow link.
    // A relay that is behind goes silent if it stops receiving. Those of earlier releases do not, hence the limit.
    const relayAgeMsMax = isSourceBehind ? PROGRESS_TIMEOUT_MS_MAX : SHIP_RELAY_AGE_MS_MAX;
    const ageMsMax = voters.includes(source) ? SHIP_VOTER_AGE_MS_MAX : relayAgeMsMax;
    const isCutOff = now - freshAtMs > Math.max(waitMs, ageMsMax);
    if (isSilent(this.#active, now, Math.max(waitMs, SHIP_SILENCE_MS_MAX)) || isCutOff) {
      // The link may be thinner than the timeout allowed for.
      this.#timeout.observe(waitMs);
      this.#hasLostSource = true;
      this.#options.observer.event("ship_source_lost", { source, silentMs: now - heardAtMs, isCutOff });
      this.#failed(this.#active, now);
      this.#stop(this.#active);
      this.#active = null;
    }
  }

  /** During a backlog, a response over the WAN may wait in the same queue as the entries. */
  #hasTimedOut(trial: Subscription, now: InstantMs): boolean {
    const hasBacklog = (this.#active?.announcedIndex ?? 0) > this.#options.position().receivedIndex;
    return hasBacklog && !this.#sources.siblings.includes(trial.source)
      ? now - trial.heardAtMs > Math.max(this.#timeout.durationMs, this.#trialMsMin)
      : isSilent(trial, now, SHIP_SILENCE_MS_MAX);
  }

  #brought(subscription: Subscription, now: InstantMs): void {
    this.#timeout.observe(now - subscription.heardAtMs);
    subscription.broughtAtMs = now;
    this.#hasLostSource = false;
  }

  #verifyTrial(trial: Subscription, message: ShippedEntries, now: InstantMs): void {
    this.#trial = null;
    if (message.commitIndex < this.#options.position().receivedIndex + (trial.isEarly ? 1 : 0)) {
      this.#failed(trial, now);
      this.#stop(trial);
      return;
    }
    if (this.#active !== null) {
      this.#stop(this.#active);
    }
    this.#active = trial;
    this.#options.observer.event("ship_source", { source: trial.source });
  }

  #pull(source: DatacenterId, now: InstantMs): Subscription {
    const id = this.#options.pendingRequests.ask(source, "entries");
    const subscription = {
      id,
      source,
      startedAtMs: now,
      heardAtMs: now,
      broughtAtMs: now,
      announcedIndex: 0,
      isSourceBehind: false,
      isIdle: false,
    };
    this.#sendPull(subscription, now);
    return subscription;
  }

  /** A pull may be lost if the source was not listening yet. The source ignores duplicates. */
  #repeatUnansweredPulls(now: InstantMs): void {
    for (const subscription of [this.#active, this.#trial]) {
      if (subscription !== null && subscription.heardAtMs === subscription.startedAtMs) {
        this.#sendPull(subscription, now);
      }
    }
  }

  #sendPull({ id, source }: Subscription, now: InstantMs): void {
    const { receivedIndex, receivedEpoch, epoch } = this.#options.position();
    this.#options.onRequestSent(now);
    this.#options.transport.send(source, {
      kind: "ship_pull",
      subscription: id,
      fromIndex: createLogIndex(receivedIndex + 1),
      lastEpoch: receivedEpoch,
      epoch,
      windowBytes: TRANSFER_WINDOW_BYTES_MAX,
      askedAtMs: now,
    });
  }

  #stop({ id, source }: Subscription): void {
    this.#options.pendingRequests.close(id);
    this.#options.transport.send(source, { kind: "ship_stop", subscription: id });
  }

  #failed({ id, source }: Subscription, now: InstantMs): void {
    this.#options.pendingRequests.close(id);
    this.#options.ranking.failed(source, now);
  }
}

function isSilent({ startedAtMs, heardAtMs }: Subscription, now: InstantMs, silenceMsMax: number): boolean {
  return now - heardAtMs > (heardAtMs === startedAtMs ? SHIP_FIRST_ANSWER_MS_MAX : silenceMsMax);
}
