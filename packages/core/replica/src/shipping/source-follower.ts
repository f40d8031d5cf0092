// Keeps a learner subscribed to the best responsive source: one active subscription, and at most one on trial.
//
// A trial lets a learner switch back to its relay, or to a new leader, without a gap: it pulls from the better
// source under a new subscription, and ends the old one only when the new source has responded and is not behind.
//
//   state         a tick                           the trial succeeds  the trial fails  the active source fails
//   unsubscribed  following                        -                   -                -
//   following     trying, if a source is better    -                   -                unsubscribed
//   trying        -                                following           following        trial_only
//   trial_only    following its source, or trying  following           unsubscribed     -
import {
  addMs,
  createInstantMs,
  createLogIndex,
  type DatacenterId,
  type Epoch,
  type InstantMs,
  type LogIndex,
} from "@kvorum/base";
import {
  IDLE_PROVEN_AGE_MS_MAX,
  SHIP_HEARTBEAT_IDLE_INTERVAL_MS,
  SHIP_HEARTBEAT_INTERVAL_MS,
  SHIP_LEADER_SWITCH_DELAY_MS,
  SHIP_RELAY_AGE_MS_MAX,
  SNAPSHOT_RELAY_WAIT_MS,
  TRANSFER_WINDOW_BYTES_MAX,
} from "../limits.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { PendingRequests } from "../peers/pending-requests.ts";
import type { PeerTransport, ShipLaneMessage, ShippedEntries } from "../ports/peer-transport.ts";
import { Credits } from "./credits.ts";
import type { SourceRanking } from "./source-ranking.ts";
import { SourceTimeouts } from "./source-timeouts.ts";
import { Subscription } from "./subscription.ts";

export interface SourceFollowerOptions {
  readonly transport: Pick<PeerTransport, "send">;
  readonly observer: Pick<ReplicaObserver, "event">;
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

/** The learner's state, as input to source selection. */
export interface SourceView {
  readonly now: InstantMs;
  readonly leader: DatacenterId | null;
  /** When the log was last proven complete, by the local clock; NaN if unknown. */
  readonly asOfMs: InstantMs;
}

interface Trial {
  readonly subscription: Subscription;
  /** Its source has failed recently, so unless it leads, it must know of entries that the learner lacks. */
  readonly isEarly: boolean;
}

type State =
  | { readonly kind: "unsubscribed"; readonly active: null; readonly trial: null }
  | { readonly kind: "following"; readonly active: Subscription; readonly trial: null }
  | { readonly kind: "trying"; readonly active: Subscription; readonly trial: Trial }
  | { readonly kind: "trial_only"; readonly active: null; readonly trial: Trial };

/** What the learner waits for, besides its source's next message. */
type Wait =
  | { readonly kind: "nothing" }
  /** It needs a snapshot, and until then pulls only from its relays. */
  | { readonly kind: "relay_snapshot"; readonly untilMs: InstantMs }
  /** The leader has compacted the backlog. It has the entries after this index. */
  | { readonly kind: "leader_log"; readonly index: LogIndex };

const UNSUBSCRIBED: State = { kind: "unsubscribed", active: null, trial: null };
const NOTHING: Wait = { kind: "nothing" };

export class SourceFollower {
  readonly #options: SourceFollowerOptions;
  readonly #credits: Credits;
  readonly #timeouts = new SourceTimeouts();
  #state = UNSUBSCRIBED;
  #wait = NOTHING;
  #wakeAtMs: InstantMs;
  #isIdle = false;
  #hasLostSource = false;
  /** As of the last tick. */
  #leader: DatacenterId | null = null;
  /** As of the last tick. */
  #sources: SourceList = { byPreference: [], voters: [], relays: [], siblings: [], laterSiblings: [] };

  constructor(options: SourceFollowerOptions) {
    this.#options = options;
    this.#credits = new Credits(options);
    this.#wakeAtMs = options.now;
  }

  get source(): DatacenterId | null {
    return this.#state.active?.source ?? null;
  }

  get wakeAtMs(): InstantMs {
    return createInstantMs(Math.min(this.#wakeAtMs, this.#credits.dueAtMs));
  }

  /** Whether the source is a learner of this region that would normally pull from this one. */
  get followsLaterSibling(): boolean {
    return this.source !== null && this.#sources.laterSiblings.includes(this.source);
  }

  /** A source timed out, and none has delivered since. */
  get hasLostSource(): boolean {
    return this.#hasLostSource;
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
    for (const subscription of this.#subscriptions) {
      this.#unsubscribe(subscription);
    }
    this.#state = UNSUBSCRIBED;
  }

  /**
   * Whether the entries belong to the active subscription; a successful trial becomes active. Precondition: they were
   * requested.
   */
  accepts(source: DatacenterId, message: ShippedEntries, now: InstantMs): boolean {
    if (message.subscription === this.#state.trial?.subscription.id) {
      this.#verifyTrial(this.#state.trial, message, now);
    }
    const { active } = this.#state;
    if (message.subscription !== active?.id) {
      this.hearAbandoned(source, message, now);
      return false;
    }
    // A successful trial first delivers entries that the former source has sent meanwhile. They show progress too.
    if (message.entries.length > 0) {
      this.#delivered(active, now);
    }
    if (this.#wait.kind === "relay_snapshot" && (message.entries.at(-1)?.index ?? 0) > this.#receivedIndex) {
      this.#wait = NOTHING;
    }
    active.answered(message, now);
    this.#hasLostSource &&= this.#hasBacklog;
    // An idle learner ticks when a heartbeat wakes it. Its own timer matters only if the heartbeat is late.
    this.#wakeAtMs = this.#credits.isIdle(active) ? now : this.#wakeAtMs;
    this.#options.ranking.answered(active.source);
    return true;
  }

  /** A leader on trial may have compacted the backlog that another voter is delivering. That transfer is not given up for a snapshot. */
  declinesOffer({ subscription, manifest }: Extract<ShipLaneMessage, { kind: "snapshot_offer" }>): boolean {
    const trial = this.#state.trial?.subscription;
    if (trial?.id !== subscription || !this.#hasBacklogFromVoter || this.#sources.siblings.includes(trial.source)) {
      return false;
    }
    this.#unsubscribe(trial);
    this.#endTrial();
    this.#wait = { kind: "leader_log", index: manifest.base.index };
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
    if (this.#wait.kind !== "relay_snapshot") {
      this.#wait = { kind: "relay_snapshot", untilMs: addMs(now, SNAPSHOT_RELAY_WAIT_MS) };
    }
    return now >= this.#wait.untilMs;
  }

  /** Handles the source's termination of a subscription. */
  refused({ subscription, reason }: Extract<ShipLaneMessage, { kind: "ship_refused" }>, now: InstantMs): void {
    const { active, trial } = this.#state;
    if (subscription === trial?.subscription.id) {
      this.#failed(trial.subscription, now);
      this.#endTrial();
    } else if (subscription !== active?.id) {
      return;
    } else if (
      this.#wait.kind === "relay_snapshot" &&
      reason === "overloaded" &&
      this.#sources.relays.includes(active.source)
    ) {
      this.#wait = { kind: "relay_snapshot", untilMs: addMs(now, SNAPSHOT_RELAY_WAIT_MS) };
      active.postponed(now);
    } else {
      this.#options.observer.event("ship_refused", { source: active.source, reason });
      this.#wakeAtMs = this.#credits.isIdle(active) ? now : this.#wakeAtMs;
      this.#failed(active, now);
      this.#endActive();
    }
  }

  /** Records entries of an ended subscription. The current one's response is queued behind them, and a restart would add to that queue. */
  hearAbandoned(source: DatacenterId, { subscription, entries, commitIndex }: ShippedEntries, now: InstantMs): void {
    const { active } = this.#state;
    this.#timeouts.observeLate(subscription, now);
    if (source === active?.source && entries.length > 0) {
      active.announced(commitIndex);
      this.hear(source, now);
    }
  }

  /** Records a partial message from this source. Only shipped entries, which respond to a pull, are ever that large. */
  hear(source: DatacenterId, now: InstantMs): void {
    for (const subscription of this.#subscriptions.filter((it) => it.source === source)) {
      this.#delivered(subscription, now);
    }
  }

  flushed(bytes: number, now: InstantMs): void {
    this.#credits.flushed(bytes, this.source !== null && this.#sources.voters.includes(this.source));
    this.#sendDueCredit(now);
  }

  /**
   * Answers the heartbeat of a voter that is not the source with the durable index. A former source would otherwise count all later
   * entries as data at risk. A learner that pulls within its region leaves this to its relay.
   */
  reportDurableTo(voter: DatacenterId, now: InstantMs): void {
    const { active } = this.#state;
    if (active !== null && active.source !== voter && !this.#sources.siblings.includes(active.source)) {
      this.#credits.report(voter, active, now);
    }
  }

  /** After message loss, pulls from the same source again, starting at the first missing entry. */
  pullAgain(now: InstantMs): void {
    const state = this.#state;
    if (state.active !== null) {
      this.#options.pendingRequests.close(state.active.id);
      this.#state = { ...state, active: this.#subscribe(state.active.source, now) };
    }
  }

  tick(view: SourceView): void {
    const { now } = view;
    this.#sendDueCredit(now);
    if (now < this.#wakeAtMs) {
      return;
    }
    this.#wakeAtMs = addMs(now, SHIP_HEARTBEAT_INTERVAL_MS);
    this.#sources = this.#options.sources(view.leader);
    const { byPreference, relays } = this.#sources;
    const awaitsRelay = this.#wait.kind === "relay_snapshot" && now < this.#wait.untilMs && relays.length > 0;
    const sources = awaitsRelay ? relays : byPreference;
    if (view.leader !== null && view.leader !== this.#leader) {
      this.#preferNewLeader(view.leader);
    }
    this.#leader = view.leader;
    this.#expireTrial(now);
    this.#expireActive(view);
    // A source ignores a pull for a subscription that it knows, and otherwise starts it.
    for (const subscription of this.#subscriptions.filter((it) => it.mayBeUnknown(now))) {
      this.#sendPull(subscription, now);
    }
    const { active } = this.#state;
    if (active === null) {
      this.#follow(this.#options.ranking.first(sources), now);
    } else {
      this.#updateTrial(active, sources, view);
      this.#sendHeartbeat(active, view);
    }
  }

  get #subscriptions(): readonly Subscription[] {
    const { active, trial } = this.#state;
    return [active, trial?.subscription ?? null].filter((subscription) => subscription !== null);
  }

  get #receivedIndex(): LogIndex {
    return this.#options.position().receivedIndex;
  }

  get #hasBacklog(): boolean {
    return this.#state.active?.hasEntriesAfter(this.#receivedIndex) ?? false;
  }

  /** Whether a voter of another region is delivering a backlog. */
  get #hasBacklogFromVoter(): boolean {
    const { source } = this;
    const { voters, siblings } = this.#sources;
    return source !== null && this.#hasBacklog && voters.includes(source) && !siblings.includes(source);
  }

  #follow(source: DatacenterId | undefined, now: InstantMs): void {
    if (source === undefined) {
      return;
    }
    const { trial } = this.#state;
    if (trial === null) {
      this.#state = { kind: "following", active: this.#subscribe(source, now), trial };
    } else if (trial.subscription.source === source) {
      // A source keeps one subscription per learner.
      this.#state = { kind: "following", active: trial.subscription, trial: null };
    } else {
      this.#state = { kind: "trying", active: this.#subscribe(source, now), trial };
    }
    this.#options.observer.event("ship_source", { source });
  }

  /**
   * Before the election every voter counted as cut off, so the leader's failure is forgotten. A trial of a worse source ends: it
   * would lead to two changes of source, and each sends a window of entries twice.
   */
  #preferNewLeader(leader: DatacenterId): void {
    this.#options.ranking.elected(leader);
    const trial = this.#state.trial?.subscription;
    const { byPreference } = this.#sources;
    if (trial !== undefined && byPreference.slice(0, byPreference.indexOf(trial.source)).includes(leader)) {
      this.#unsubscribe(trial);
      this.#endTrial();
    }
  }

  #endTrial(): void {
    const { active } = this.#state;
    this.#state = active === null ? UNSUBSCRIBED : { kind: "following", active, trial: null };
  }

  #endActive(): void {
    const { trial } = this.#state;
    this.#state = trial === null ? UNSUBSCRIBED : { kind: "trial_only", active: null, trial };
  }

  #updateTrial(active: Subscription, sources: readonly DatacenterId[], view: SourceView): void {
    const candidates = this.#candidates(sources, active, view);
    const running = this.#state.trial?.subscription;
    if (running !== undefined && candidates !== sources && !candidates.includes(running.source)) {
      this.#unsubscribe(running);
      this.#endTrial();
    }
    const trial = this.#state.kind === "following" ? this.#beginTrial(candidates, active.source, view) : null;
    if (trial !== null) {
      this.#state = { kind: "trying", active, trial };
    }
  }

  /**
   * While a backlog arrives over the WAN, from a voter or through a sibling that stands in for the relay, a change of source resends
   * what is in flight. So only a relay may take over, or the leader from another voter, since only the leader proves the age that bounded
   * reads need. A learner of another region is only a fallback. It may be behind itself, so that the backlog would never end.
   */
  #candidates(
    sources: readonly DatacenterId[],
    { source, firstDeliveredAtMs }: Subscription,
    { leader, now }: SourceView,
  ): readonly DatacenterId[] {
    const isFromVoter = this.#hasBacklogFromVoter;
    if (!(isFromVoter || (this.#hasBacklog && this.followsLaterSibling)) || !sources.includes(source)) {
      return sources;
    }
    const isCompacted = this.#wait.kind === "leader_log" && this.#receivedIndex < this.#wait.index;
    const mayUseLeader = isFromVoter && !isCompacted && now >= firstDeliveredAtMs + SHIP_LEADER_SWITCH_DELAY_MS;
    return sources.filter(
      (it) => it === source || this.#sources.relays.includes(it) || (mayUseLeader && it === leader),
    );
  }

  /**
   * A better source that has failed recently is tried early in two cases: the learner is cut off, and should notice at once when that
   * ends; or it has a backlog, which should cross the WAN only to its relay.
   */
  #beginTrial(sources: readonly DatacenterId[], source: DatacenterId, { now, asOfMs }: SourceView): Trial | null {
    const { ranking } = this.#options;
    const better = ranking.better(sources, source, now);
    if (better !== undefined) {
      return { subscription: this.#subscribe(better, now), isEarly: false };
    }
    const failed = sources.slice(0, sources.indexOf(source));
    const relays = this.#hasBacklog ? failed.filter((it) => this.#sources.relays.includes(it)) : [];
    const early = ranking.first(now - asOfMs > SHIP_RELAY_AGE_MS_MAX ? failed : relays);
    return early === undefined ? null : { subscription: this.#subscribe(early, now), isEarly: true };
  }

  #verifyTrial({ subscription, isEarly }: Trial, message: ShippedEntries, now: InstantMs): void {
    // A follower delivers as soon as the leader does but proves no age, so the leader might never be ahead of it.
    const mustBeAhead = isEarly && subscription.source !== this.#leader;
    if (message.commitIndex < this.#receivedIndex + (mustBeAhead ? 1 : 0)) {
      this.#failed(subscription, now);
      this.#unsubscribe(subscription);
      this.#endTrial();
      return;
    }
    if (this.#state.kind === "trying") {
      this.#unsubscribe(this.#state.active);
    }
    this.#state = { kind: "following", active: subscription, trial: null };
    this.#options.observer.event("ship_source", { source: subscription.source });
  }

  #expireTrial(now: InstantMs): void {
    const trial = this.#state.trial?.subscription;
    if (trial === undefined) {
      return;
    }
    const isQueued = this.#hasBacklog && !this.#sources.siblings.includes(trial.source);
    if (this.#timeouts.hasTrialExpired(trial, { now, isQueued })) {
      this.#timeouts.observeTrialExpiry(trial);
      this.#failed(trial, now);
      this.#endTrial();
    }
  }

  #expireActive({ now, asOfMs }: SourceView): void {
    const { active } = this.#state;
    if (active === null) {
      return;
    }
    const { source, heardAtMs } = active;
    const isVoter = this.#sources.voters.includes(source);
    const cause = this.#timeouts.findExpiry(active, { now, asOfMs, isVoter, hasBacklog: this.#hasBacklog });
    if (cause !== null) {
      this.#timeouts.observeExpiry({ hasBacklog: this.#hasBacklog });
      this.#hasLostSource = true;
      this.#options.observer.event("ship_source_lost", {
        source,
        silentMs: now - heardAtMs,
        isCutOff: cause === "cut_off",
      });
      this.#failed(active, now);
      this.#unsubscribe(active);
      this.#endActive();
    }
  }

  /** An overdue timer means that this process was paused. That time must not count as silence of the link. */
  #delivered(subscription: Subscription, now: InstantMs): void {
    this.#timeouts.observeGap(Math.min(now, this.#wakeAtMs) - subscription.heardAtMs);
    subscription.delivered(now);
    this.#hasLostSource = false;
  }

  #sendDueCredit(now: InstantMs): void {
    if (now >= this.#credits.dueAtMs) {
      this.#credits.send(this.#state.active, { isIdle: false, now });
    }
  }

  /** An empty credit is a keep-alive, sent even when nothing was shipped for a while. */
  #sendHeartbeat(active: Subscription, { now, asOfMs }: SourceView): void {
    const isHealthy = now - active.heardAtMs <= SHIP_HEARTBEAT_INTERVAL_MS && now - asOfMs <= IDLE_PROVEN_AGE_MS_MAX;
    const isIdle = this.#isIdle && isHealthy && this.#state.kind === "following";
    this.#credits.send(active, { isIdle, now });
    this.#wakeAtMs = addMs(this.#wakeAtMs, isIdle ? SHIP_HEARTBEAT_IDLE_INTERVAL_MS : 0);
  }

  #subscribe(source: DatacenterId, now: InstantMs): Subscription {
    const subscription = new Subscription(this.#options.pendingRequests.ask(source, "entries"), source, now);
    this.#sendPull(subscription, now);
    return subscription;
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

  #unsubscribe({ id, source }: Subscription): void {
    this.#options.pendingRequests.close(id);
    this.#options.transport.send(source, { kind: "ship_stop", subscription: id });
  }

  #failed({ id, source }: Subscription, now: InstantMs): void {
    this.#options.pendingRequests.close(id);
    this.#options.ranking.failed(source, now);
  }
}
