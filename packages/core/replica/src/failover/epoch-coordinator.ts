// Region leases and epochs: a leader requests the lease, other replicas grant it and promise epochs to claimants, and an operator's
// request starts a claim.

import {
  addMs,
  assertNever,
  createEpoch,
  createInstantMs,
  type DatacenterId,
  type Epoch,
  type InstantMs,
  KvorumError,
  type LogIndex,
} from "@kvorum/base";
import { isJoint, type Member, votersOf } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import type { HistoryGate } from "../history/history-gate.ts";
import {
  CLOCK_DRIFT_SHARE_MAX,
  EPOCH_CLAIM_MS_MAX,
  LEADERLESS_PROBE_AFTER_MS,
  REGION_LEASE_ACQUIRE_MS_MAX,
} from "../limits.ts";
import { configurationsIn } from "../log/configurations.ts";
import { isBlank } from "../log/hard-state.ts";
import { highestEpochOf, isFrozen } from "../log/lineage.ts";
import type { SerialLog } from "../log/serial-log.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { ControlMessage, PeerHeartbeat, PeerTransport } from "../ports/peer-transport.ts";
import type { RoleChange } from "../roles/roles.ts";
import type { Announcements } from "./announcements.ts";
import { BlankStart, type BlankStartOutcome } from "./blank-start.ts";
import { type ClaimStep, claimIdAt, EpochClaim, type EpochClaimOptions, PROBE_EPOCH } from "./epoch-claim.ts";
import { answerClaim, type PromiserState } from "./epoch-promises.ts";
import { LeasePromises } from "./lease-promises.ts";
import { isLeaseNeeded, RegionLease } from "./region-lease.ts";

export interface EpochCoordinatorOptions {
  readonly self: DatacenterId;
  readonly membership: Pick<
    Membership,
    "configuration" | "members" | "peers" | "region" | "findRegion" | "regionLeaseMs" | "knowsItsEpoch"
  >;
  readonly announcements: Pick<
    Announcements,
    "peerInLaterEpoch" | "lastAnnounced" | "heard" | "take" | "announceToVoters"
  >;
  readonly log: Pick<LogStore, "lineage" | "hardState" | "firstIndex" | "lastIndex" | "slice">;
  readonly serialLog: Pick<SerialLog, "append">;
  readonly transport: Pick<PeerTransport, "send">;
  readonly observer: Pick<ReplicaObserver, "event">;
  readonly histories: Pick<HistoryGate, "id" | "blankStartEnded" | "removal"> | undefined;
  readonly mayBootstrap: boolean;
  readonly now: InstantMs;
  /** @returns whether the change will be made */
  readonly want: (change: RoleChange) => boolean;
  readonly onPersisted: () => void;
  readonly onFatal: (error: unknown) => void;
}

/** The current state of the rest of the replica. */
export interface EpochView {
  readonly isLeader: boolean;
  readonly isLearner: boolean;
  readonly leader: DatacenterId | null;
  /** Whether this voter has long been without a leader that can serve. */
  readonly isLeaderless: boolean;
  /** The replica's participation state (participation.ts). */
  readonly isSound: boolean;
  readonly isInItsEpoch: boolean;
  readonly appliedIndex: LogIndex;
  /** The index and epoch of its last committed, durable entry. */
  readonly durableIndex: LogIndex;
  readonly durableEpoch: Epoch;
  readonly now: InstantMs;
}

/** The epoch that a claim ended, and its voters according to the log at the fork. */
export interface EndedEpoch {
  readonly epoch: Epoch;
  readonly voters: readonly DatacenterId[];
  /** The voters come from several configurations, so a majority of them is no quorum. */
  readonly wereVotersChanging: boolean;
}

interface BegunEpoch {
  readonly epoch: Epoch;
  readonly forkIndex: LogIndex;
  readonly ended: EndedEpoch;
}

interface RunningClaim {
  readonly claim: EpochClaim;
  readonly voters: readonly DatacenterId[];
  readonly settle: (result: KvorumError | BegunEpoch) => void;
  catchUpFrom: DatacenterId | null;
  begun: BegunEpoch | null;
}

export class EpochCoordinator {
  readonly #options: EpochCoordinatorOptions;
  readonly #promises: LeasePromises;
  #lease: RegionLease | null = null;
  /** When this leader could last serve, or was elected. */
  #servedAtMs = createInstantMs(Number.NEGATIVE_INFINITY);
  #acquireUntilMs = createInstantMs(Number.NEGATIVE_INFINITY);
  #claim: RunningClaim | null = null;
  #isPromising = false;
  /** Cached per member list, since it is read several times per iteration. */
  #isNeeded = false;
  #neededOf: readonly Member[] = [];
  #leaseMs: number | null = null;
  #lastStep: ClaimStep["kind"] | null = null;
  /** Null once this replica knows whether the cluster is new, and has recovered any lost promise. */
  #blankStart: BlankStart | null = null;

  constructor(options: EpochCoordinatorOptions) {
    this.#options = options;
    this.#promises = new LeasePromises({
      durationMsMax: () => options.membership.regionLeaseMs,
      startedAtMs: options.now,
      epoch: highestEpochOf(options.log.lineage),
    });
    this.startIfBlank(options.now);
  }

  /** Whether this replica has an empty disk and has yet to discover its cluster. It writes nothing until then. */
  get isStartingBlank(): boolean {
    return this.#blankStart !== null;
  }

  /** The lowest epoch that this replica may participate in: a promise fences off earlier ones. */
  get epochMin(): Epoch {
    return highestEpochOf(this.#options.log.lineage);
  }

  /** Whether this replica has promised a later epoch, and so has left the current one. */
  get isFrozen(): boolean {
    return this.#isPromising || isFrozen(this.#options.log.lineage);
  }

  /** The only datacenter that a frozen learner may pull from; null when it is free to choose. */
  get sourceBound(): { readonly source: DatacenterId | null } | null {
    if (this.#claim !== null) {
      return { source: this.#claim.catchUpFrom };
    }
    const { promised, epoch } = this.#options.log.lineage;
    if (promised === null || promised.epoch <= epoch) {
      return null;
    }
    // After its own claim has failed it has no source; another claim may follow.
    return { source: promised.claimant === this.#options.self ? null : promised.claimant };
  }

  mayTakeFrom(source: DatacenterId, epoch: Epoch): boolean {
    const bound = this.sourceBound;
    const isOfUse = epoch === this.#options.log.lineage.epoch || this.#claim !== null;
    return isOfUse && (bound === null || bound.source === source);
  }

  /** A source in an earlier epoch has a log that does not continue this one, so a claim cannot use it. */
  sourceDiverged(source: DatacenterId): void {
    this.#claim?.claim.ignoreLogOf(source);
  }

  get isLeaseNeeded(): boolean {
    const { members, regionLeaseMs } = this.#options.membership;
    if (members !== this.#neededOf || regionLeaseMs !== this.#leaseMs) {
      this.#neededOf = members;
      this.#leaseMs = regionLeaseMs;
      this.#isNeeded = isLeaseNeeded(members, regionLeaseMs);
    }
    return this.#isNeeded;
  }

  /** Whether the region lease allows this region to serve linearizable operations. */
  mayServe(isLeader: boolean, now: InstantMs): boolean {
    // With --primary-down a later epoch can begin while this lease is still valid.
    if (this.isFrozen || this.#options.announcements.peerInLaterEpoch !== null || this.#options.histories?.removal) {
      return false;
    }
    // A lease of another duration is replaced at the next tick.
    const lease = this.#lease?.durationMs === this.#options.membership.regionLeaseMs ? this.#lease : null;
    return !this.isLeaseNeeded || (isLeader && lease?.isNeeded === true && lease.isHeld(now));
  }

  /** Whether no other region can have begun a later epoch while this leader may serve. */
  get excludesLaterEpochs(): boolean {
    return this.isLeaseNeeded || new Set(this.#options.membership.members.map(({ region }) => region)).size === 1;
  }

  /** Whether this leader has just started acquiring the lease, so that operations may wait for it. */
  isAcquiring(now: InstantMs): boolean {
    const lease = this.#lease;
    return lease === null
      ? this.isLeaseNeeded
      : lease.isNeeded && lease.expiresAtMs === Number.NEGATIVE_INFINITY && now < this.#acquireUntilMs;
  }

  /**
   * Whether this replica leads but has long been without the region lease: it blocks progress, so it accepts a claim.
   */
  isFencedForLong(now: InstantMs): boolean {
    return this.#lease !== null && this.isLeaseNeeded && now >= addMs(this.#servedAtMs, LEADERLESS_PROBE_AFTER_MS);
  }

  /** Null if no lease is needed, or this replica is not the leader. */
  leaseStatus(now: InstantMs): { readonly held: boolean; readonly expiresInMs: number } | null {
    const lease = this.#lease;
    return lease === null || !lease.isNeeded
      ? null
      : { held: lease.isHeld(now), expiresInMs: Math.max(0, lease.expiresAtMs - now) };
  }

  get wakeAtMs(): InstantMs {
    const lease = this.#lease?.nextTickAtMs ?? Number.POSITIVE_INFINITY;
    const claim = this.#claim?.claim.nextTickAtMs ?? Number.POSITIVE_INFINITY;
    const recovery = this.#blankStart?.nextTickAtMs ?? Number.POSITIVE_INFINITY;
    return createInstantMs(Math.min(lease, claim, recovery));
  }

  /** Handles leadership changes, sends due requests, and advances the claim. */
  tick(view: EpochView): void {
    this.#tickBlankStart(view);
    this.#tickLease(view);
    this.#tickClaim(view);
  }

  receive(from: DatacenterId, message: Exclude<ControlMessage, PeerHeartbeat>, view: EpochView): void {
    const { now } = view;
    switch (message.kind) {
      case "lease_request":
        this.#claim?.claim.leaderHeard();
        this.#answerLease(from, message, view);
        return;
      case "lease_grant":
        this.#lease?.granted(from, message);
        return;
      case "epoch_claim":
        this.#answerClaim(from, message, view);
        return;
      case "epoch_promise":
        this.#claim?.claim.promised(from, message, now);
        return;
      case "epoch_refused":
        this.#takeRefusal(from, message, now);
        return;
      case "epoch_notice":
        // A blank replica joins no epoch before it has recovered its promises; the announcement is resent.
        if (!this.isStartingBlank) {
          this.#options.announcements.take(from, message, now);
        }
        return;
      default:
        assertNever(message);
    }
  }

  /** Claims the next epoch and begins it; resolves once this replica has written its first entry. */
  begin(
    request: Pick<RunningClaim, "voters"> & Pick<EpochClaimOptions, "isPrimaryDown" | "isMajorityDown">,
    now: InstantMs,
  ): Promise<BegunEpoch> {
    const { self, membership } = this.#options;
    if (this.#claim !== null) {
      return Promise.reject(
        new KvorumError("change_in_flight", `${self} is already claiming an epoch; retry when it has finished`),
      );
    }
    const claim = new EpochClaim({
      self: { datacenter: self, region: membership.region },
      members: membership.members,
      claimId: claimIdAt(now),
      ends: this.#options.log.lineage.epoch,
      isPrimaryDown: request.isPrimaryDown,
      isMajorityDown: request.isMajorityDown,
      isLeaseNeeded: this.isLeaseNeeded,
      hasJoined: () => this.#options.histories?.id !== null,
      now,
      deadlineAtMs: addMs(now, EPOCH_CLAIM_MS_MAX + membership.regionLeaseMs),
    });
    this.#options.onPersisted();
    return new Promise((resolve, reject) => {
      const settle: RunningClaim["settle"] = (result) =>
        result instanceof KvorumError ? reject(result) : resolve(result);
      this.#claim = { claim, voters: request.voters, settle, catchUpFrom: null, begun: null };
    });
  }

  /** Leaves the current epoch, by a promise of the next. @returns whether that is durable */
  fence(claimant: DatacenterId): boolean {
    if (!this.isFrozen) {
      this.#promise(createEpoch(this.epochMin + 1), claimant);
    }
    return !this.#isPromising;
  }

  /** Called after a role change. If a claimed epoch has begun, its voters are notified first. */
  roleChanged(now: InstantMs): void {
    const running = this.#claim;
    if (running?.begun != null && this.#options.log.lineage.epoch === running.begun.epoch) {
      this.#claim = null;
      this.#options.announcements.announceToVoters(running.voters, now);
      running.settle(running.begun);
    }
  }

  /** Queries the peers if the disk is empty. */
  startIfBlank(now: InstantMs): void {
    const { self, log, membership, histories, mayBootstrap } = this.#options;
    if (isBlank(log) && (membership.peers.length > 1 || !mayBootstrap)) {
      this.#blankStart = new BlankStart({
        self,
        members: membership.peers,
        voters: membership.configuration.voters,
        isLeaseNeeded: this.isLeaseNeeded,
        mayBootstrap: () => mayBootstrap && !histories?.id,
        now,
      });
    }
  }

  #tickBlankStart({ isLearner, now }: EpochView): void {
    const start = this.#blankStart;
    if (start === null) {
      return;
    }
    for (const { to, message } of start.tick(now)) {
      this.#options.transport.send(to, message);
    }
    const outcome = start.outcome(now);
    if (outcome !== null) {
      this.#options.observer.event("blank_start", { cluster: outcome.kind });
      this.#options.histories?.blankStartEnded(outcome.unheard);
      this.#endBlankStart(outcome, isLearner);
    }
  }

  /** Restores a possibly forgotten promise before this replica sends or accepts anything. */
  #endBlankStart({ kind, record }: BlankStartOutcome, isLearner: boolean): void {
    const { serialLog, log, onPersisted, onFatal } = this.#options;
    if (record.promised !== null) {
      this.#promises.fenceBefore(record.promised.epoch);
      this.#isPromising = true;
      const { promised } = record;
      serialLog
        .append(() => ({ hardState: undefined, entries: [], lineage: { ...log.lineage, promised } }))
        .then(() => {
          this.#isPromising = false;
          onPersisted();
        }, onFatal);
    }
    this.#blankStart = null;
    if (kind === "existing" && !isLearner) {
      this.#options.want({ kind: "learn" });
    }
    onPersisted();
  }

  #tickLease({ isLeader, now }: EpochView): void {
    const { self, membership, log, transport } = this.#options;
    if (!isLeader || this.#lease?.durationMs !== membership.regionLeaseMs) {
      this.#lease = null;
    }
    if (!isLeader) {
      return;
    }
    if (this.#lease === null || this.#lease.isHeld(now)) {
      this.#servedAtMs = now;
    }
    if (this.#lease === null) {
      this.#acquireUntilMs = addMs(now, REGION_LEASE_ACQUIRE_MS_MAX);
    }
    this.#lease ??= new RegionLease({
      epoch: log.lineage.epoch,
      self,
      members: membership.members,
      durationMs: membership.regionLeaseMs,
      clockDriftShareMax: CLOCK_DRIFT_SHARE_MAX,
    });
    this.#lease.changeMembers(membership.members);
    for (const { to, message } of this.#lease.tick(now)) {
      transport.send(to, message);
    }
  }

  #tickClaim(view: EpochView): void {
    const running = this.#claim;
    if (running === null || running.begun !== null) {
      return;
    }
    const { self, transport, log, membership } = this.#options;
    running.claim.checkMembers(membership.members);
    running.claim.checkLease(this.isLeaseNeeded);
    for (const { to, message } of running.claim.tick(view.now)) {
      if (to === self) {
        this.#answerClaim(to, message, view);
      } else {
        transport.send(to, message);
      }
    }
    const state = { record: log.lineage, logEpoch: view.durableEpoch, lastIndex: view.durableIndex };
    this.#follow(running, running.claim.step(state, view.now), view);
  }

  #follow(running: RunningClaim, step: ClaimStep, view: EpochView): void {
    if (step.kind !== this.#lastStep) {
      this.#lastStep = step.kind;
      this.#options.observer.event("epoch_claim", { ...step });
    }
    running.catchUpFrom = step.kind === "catch_up" ? step.datacenter : null;
    if (step.kind === "refused") {
      this.#claim = null;
      running.settle(new KvorumError("epoch_refused", `the epoch cannot begin: ${step.message}`));
    } else if (step.kind === "begin") {
      if (this.#options.want({ kind: "begin", epoch: step.epoch, voters: running.voters })) {
        running.begun = { epoch: step.epoch, forkIndex: step.forkIndex, ended: this.#endedEpoch(view) };
      }
    }
  }

  #endedEpoch({ appliedIndex }: EpochView): EndedEpoch {
    const { log, membership, announcements } = this.#options;
    const configuration = configurationsIn(log, appliedIndex).at(-1) ?? membership.configuration;
    // Without an entry of the epoch, only its announcement names its voters.
    const told = membership.knowsItsEpoch ? [] : (announcements.lastAnnounced?.voters ?? []);
    return {
      epoch: log.lineage.epoch,
      voters: [...new Set([...votersOf(configuration), ...told])],
      wereVotersChanging: isJoint(configuration) || !membership.knowsItsEpoch,
    };
  }

  #answerLease(from: DatacenterId, request: Extract<ControlMessage, { kind: "lease_request" }>, view: EpochView): void {
    this.#options.announcements.heard(from, request.epoch, view.now);
    if (request.epoch < this.#options.log.lineage.epoch) {
      return;
    }
    if (!view.isInItsEpoch) {
      return;
    }
    const answer = this.#promises.answer(request, view.now);
    if (answer.kind === "grant") {
      this.#options.transport.send(from, answer.message);
    }
  }

  /**
   * Every replica answers a probe. Only the voters of a serving leader's own region refuse to promise: they yield once the other
   * regions' promises have cost it the lease. If voters elsewhere refused too, a claim during a planned failover could never
   * succeed, and the replicas that had promised would stay frozen. A voter that promises becomes a learner.
   */
  #answerClaim(from: DatacenterId, claim: Extract<ControlMessage, { kind: "epoch_claim" }>, view: EpochView): void {
    const { self, membership, log, transport } = this.#options;
    const isLeaderRemote = view.leader !== null && membership.findRegion(view.leader) !== membership.region;
    const isProbe = claim.epoch === PROBE_EPOCH;
    const mayPromise = view.isLearner || view.isLeaderless || isLeaderRemote || this.isFrozen;
    if (!view.isSound || this.#isPromising || !(isProbe || (mayPromise && !this.isStartingBlank))) {
      return;
    }
    if (!view.isLearner && this.isFrozen) {
      this.#options.want({ kind: "learn" });
      return;
    }
    const state: PromiserState = {
      record: log.lineage,
      logEpoch: view.durableEpoch,
      lastIndex: view.durableIndex,
      leaseRemainingMs: this.#promises.leaseRemainingMs(view.now),
    };
    const answer = answerClaim(state, claim, from);
    if (answer.kind === "promise") {
      this.#promise(claim.epoch, from);
    } else if (from === self) {
      this.receive(from, answer.message, view);
    } else {
      transport.send(from, answer.message);
    }
  }

  /** The replica is frozen from this point; the claimant's retry gets the promise once it is durable. */
  #promise(epoch: Epoch, claimant: DatacenterId): void {
    const { log, serialLog, onPersisted, onFatal } = this.#options;
    this.#isPromising = true;
    this.#promises.fenceBefore(epoch);
    serialLog
      .append(() => ({
        hardState: undefined,
        entries: [],
        lineage: { ...log.lineage, promised: { epoch, claimant } },
      }))
      .then(() => {
        this.#isPromising = false;
        this.#options.observer.event("epoch_promised", { epoch, claimant });
        onPersisted();
      }, onFatal);
  }

  #takeRefusal(from: DatacenterId, message: Extract<ControlMessage, { kind: "epoch_refused" }>, now: InstantMs): void {
    this.#claim?.claim.refused(from, message, now);
    this.#blankStart?.answered(from, message);
  }
}
