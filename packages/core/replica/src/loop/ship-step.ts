// Serves learners: the log to subscribers, and a snapshot to those whose entries were compacted. Serves nothing while
// this replica is not a valid source.
import { createLogIndex, type DatacenterId, type InstantMs, KvorumError, type LogIndex } from "@kvorum/base";
import { isVoter } from "@kvorum/raft";
import type { Applier } from "../apply/applier.ts";
import type { Compactor } from "../apply/compactor.ts";
import type { Membership } from "../cluster/membership.ts";
import type { Participation } from "../cluster/participation.ts";
import type { DivergenceAlarm } from "../divergence/divergence-alarm.ts";
import { SNAPSHOT_BYTES_PER_MS_MAX } from "../limits.ts";
import type { CommitTimes } from "../log/commit-times.ts";
import { placeOnLineage } from "../log/lineage.ts";
import type { Clock } from "../ports/clock.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { PeerTransport, ShipLaneMessage } from "../ports/peer-transport.ts";
import type { StateStore } from "../ports/state-store.ts";
import type { Roles } from "../roles/roles.ts";
import type { RpoLedger } from "../shipping/rpo-ledger.ts";
import { type PullVerdict, type Refusal, ShipSource, type SourceState } from "../shipping/ship-source.ts";
import type { SourceRanking } from "../shipping/source-ranking.ts";
import { SnapshotSource } from "../snapshots/snapshot-source.ts";
import type { AgeProofs } from "../staleness/age-proofs.ts";

/** A source pauses this many times as long as reading chunks took, so that a busy machine has time left for commits. */
const SNAPSHOT_PAUSE_FACTOR = 3;

export interface ShippingOptions {
  readonly clock: Clock;
  readonly log: LogStore;
  readonly state: StateStore;
  readonly transport: PeerTransport;
  readonly membership: Membership;
  readonly commitTimes: CommitTimes;
  readonly rpo: RpoLedger;
  readonly ranking: Pick<SourceRanking, "answered">;
  readonly snapshotChunkBytes: number;
  readonly applier: Applier;
  readonly compactor: Pick<Compactor, "discardCorrupt">;
  readonly ages: AgeProofs;
  readonly alarm: DivergenceAlarm;
  readonly participation: Participation;
  readonly roles: () => Roles;
  readonly gracefulShutdown: { readonly isInProgress: boolean };
}

type LearnerMessage = Extract<
  ShipLaneMessage,
  { kind: "ship_pull" | "ship_credit" | "ship_stop" | "snapshot_ask" | "snapshot_pull" }
>;

export class Shipping {
  readonly #options: ShippingOptions;
  readonly #entries: ShipSource;
  readonly #snapshots: SnapshotSource;
  /** Snapshots are paced: no chunk is sent before this. */
  #chunksAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: ShippingOptions) {
    const { clock, transport, state, commitTimes, snapshotChunkBytes } = options;
    this.#options = options;
    this.#snapshots = new SnapshotSource({ transport, state, chunkBytes: snapshotChunkBytes, now: clock.now() });
    this.#entries = new ShipSource({
      transport,
      commitTimes,
      membership: options.membership,
      verify: (learner, pull) => this.#verifyPull(learner, pull),
      offerSnapshot: (learner, subscription) => this.#offerSnapshot(learner, subscription),
    });
  }

  get hasReceivers(): boolean {
    return this.#entries.hasLearners || this.#snapshots.baseIndexes.length > 0;
  }

  get isIdle(): boolean {
    return this.#entries.isIdle;
  }

  get wakeAtMs(): number {
    return Math.min(this.#entries.wakeAtMs, this.#snapshots.hasWork ? this.#chunksAtMs : Number.POSITIVE_INFINITY);
  }

  /** The positions of the receivers for which the log is retained. */
  get acknowledged(): readonly LogIndex[] {
    return [...this.#entries.durableIndexes, ...this.#snapshots.baseIndexes];
  }

  receive(from: DatacenterId, message: LearnerMessage, now: InstantMs): void {
    switch (message.kind) {
      case "snapshot_ask":
        this.#offerSnapshot(from, message.subscription);
        return;
      case "snapshot_pull":
        this.#snapshots.receive(from, message, now);
        return;
      case "ship_pull":
        this.#options.rpo.pulled(from, message.fromIndex);
        this.#entries.receive(from, message, this.#sourceState(now));
        return;
      case "ship_credit":
        this.#options.rpo.durable(from, message.durableIndex);
        this.#entries.receive(from, message, this.#sourceState(now));
        return;
      case "ship_stop":
        // A relay that stops pulling from here can serve again. During its backoff, both would pull the log across the WAN.
        if (this.#options.membership.siblings.includes(from)) {
          this.#options.ranking.answered(from);
        }
        this.#entries.receive(from, message, this.#sourceState(now));
        return;
    }
  }

  /**
   * Sends what is due. A replica that changes role, shuts down, falls behind or fetches a snapshot ends its subscriptions. Requested snapshot chunks
   * are always sent: while any is queued, `wakeAtMs` schedules another loop iteration.
   */
  pump(now: InstantMs): void {
    const { roles, gracefulShutdown, participation } = this.#options;
    if (
      roles().isChangeRequested ||
      gracefulShutdown.isInProgress ||
      participation.isFallingBehind ||
      participation.isFetching ||
      this.#couldFormCycle
    ) {
      this.#entries.stop(this.#refusal);
    } else if (this.#entries.hasLearners) {
      this.#pumpEntries(now);
    }
    if (!this.#snapshots.hasWork) {
      this.#snapshots.pump(now);
    } else if (now >= this.#chunksAtMs) {
      this.#sendChunks();
    }
  }

  /** A learner reads further back than anything else. An applied entry is in the state, so its loss costs only a snapshot. */
  #pumpEntries(now: InstantMs): void {
    const { log, applier, compactor } = this.#options;
    try {
      this.#entries.pump(this.#sourceState(now));
    } catch (error) {
      const { appliedIndex } = applier;
      if (!(error instanceof KvorumError && error.code === "data_corrupt") || appliedIndex < log.firstIndex) {
        throw error;
      }
      log.slice(appliedIndex, log.lastIndex, Number.POSITIVE_INFINITY); // throws if the damage is in the entries still needed
      compactor.discardCorrupt(appliedIndex, error.message);
      this.#entries.stop("overloaded");
    }
  }

  #sendChunks(): void {
    const { clock, membership, snapshotChunkBytes } = this.#options;
    const startMs = clock.now();
    const toVoters = this.#snapshots.pump(startMs).filter((receiver) => isVoter(membership.configuration, receiver));
    const sentBytes = toVoters.length * snapshotChunkBytes;
    const busyMs = clock.now() - startMs;
    this.#chunksAtMs = startMs + Math.max(sentBytes / SNAPSHOT_BYTES_PER_MS_MAX, busyMs * (1 + SNAPSHOT_PAUSE_FACTOR));
  }

  /** The state is about to be replaced, or its store closed. */
  closeSnapshots(): void {
    this.#snapshots.closeAll();
  }

  /** Stops serving as a source. */
  stop(): void {
    this.#entries.stop("not_a_source");
    this.#snapshots.closeAll();
  }

  /**
   * A learner that pulls from a later sibling serves no other learner. Every cycle among siblings would contain such a learner, and
   * in a cycle each one waits for entries that the previous one only announces.
   */
  get #couldFormCycle(): boolean {
    const { role } = this.#options.roles();
    return role.kind === "learner" && role.followsLaterSibling;
  }

  /** A replica that fetches or installs a snapshot can serve it soon, so its siblings need not fetch it across the WAN too. */
  get #refusal(): Refusal {
    const { participation, roles } = this.#options;
    return participation.isFetching || roles().isChangeRequested ? "overloaded" : "not_a_source";
  }

  #sourceState(now: InstantMs): SourceState {
    const { log, ages, alarm, roles } = this.#options;
    const { role } = roles();
    return {
      log: role,
      firstIndex: log.firstIndex,
      epoch: role.epoch,
      provenAsOfMs: ages.knownAsOfMs(now),
      digest: alarm.newest,
      isStalled: role.kind === "learner" && role.isStalled,
      now,
    };
  }

  /**
   * A source serves learners of its own epoch whose log is part of its history. A learner in an earlier epoch is sent
   * that history, and retries once it has joined this epoch.
   */
  #verifyPull(learner: DatacenterId, pull: Extract<ShipLaneMessage, { kind: "ship_pull" }>): PullVerdict {
    const { membership, participation, roles } = this.#options;
    const { role } = roles();
    const { lineage } = membership;
    if (membership.knowsItsEpoch && pull.epoch < role.epoch) {
      return { kind: "diverged", lineage };
    }
    // A claimant needs what was promised to it, also from a log without an entry of the epoch that this replica last joined.
    const isOfUse = participation.part.kind === "frozen" || (membership.knowsItsEpoch && pull.epoch === role.epoch);
    if (!isOfUse || !participation.isSourceFor(learner) || this.#couldFormCycle) {
      return { kind: "refuse", reason: this.#refusal };
    }
    const place = placeOnLineage(lineage, { epoch: pull.lastEpoch, index: createLogIndex(pull.fromIndex - 1) });
    switch (place.kind) {
      case "on":
        return { kind: "serve" };
      case "branch":
        return { kind: "diverged", lineage };
      case "later":
        return { kind: "refuse", reason: this.#refusal };
    }
  }

  #offerSnapshot(learner: DatacenterId, subscription: number): void {
    const { clock, transport, log, state, applier, participation } = this.#options;
    if (!participation.isSourceFor(learner)) {
      transport.send(learner, { kind: "ship_refused", subscription, reason: "not_a_source" });
      return;
    }
    const offer = { subscription, base: applier.base, baseIndexMin: log.base.index, rowsTotal: state.rowsEstimated };
    this.#snapshots.offer(learner, offer, clock.now());
  }
}
