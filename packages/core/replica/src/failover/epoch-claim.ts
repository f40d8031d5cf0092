// Claims the next epoch: how a region takes over from a lost primary region such that two primaries never acknowledge
// at the same time. This is the claimant's side, at a learner of the new region; epoch-promises.ts is the other.
//
// In order, it probes every datacenter for the epochs it has promised or seen; claims the next one; collects promises
// from *every* datacenter of a majority of regions, including its own; fetches the log of the most advanced of them;
// and waits until every lease that they granted has expired. Then the epoch may begin.
//
// Safety. An old leader serves while it holds the region lease, granted by some datacenter in each of a majority of
// regions (its own counts implicitly). Any two majorities share a region, in which every datacenter promised. If that
// is the old leader's region, the old leader itself promised, and no longer serves. Otherwise the granter promised. It
// cannot have done so before the grant, since a promise is durable before it is sent and permanently rejects all
// earlier epochs. So it promised afterwards, reported the remaining lease time, and the claimant waited that long. A
// granter that has restarted reports a full lease.
//
// Clocks. Let all clock rates be within 1 ± drift, and a lease be granted at real time g for D, the promise made at p
// and received at c ≥ p. The granter reports at least D - (p - g)(1 + drift), and the claimant waits at least that over
// (1 + drift): until c + D / (1 + drift) - (p - g) ≥ g + D / (1 + drift) or later, when the leader's lease has expired
// (region-lease.ts).
//
// Each epoch number belongs to one region, in rotation, and a claim of it needs promises from a majority of that region's
// datacenters. Two such majorities share a datacenter, which promises each epoch to only one claimant. So an epoch number
// identifies one history, also if two claimants cannot reach each other. A claimant that promises a later epoch to another aborts
// its own claim. Claimants of the same epoch continue while they can still win: if each gave way to the other, retries in step would
// never end.
//
// With the primary declared down (isPrimaryDown), the claimant does not wait for leases. It needs promises only from a majority of
// its own region's datacenters, and from those that its leader will need for a lease: an epoch that cannot serve would only discard
// writes, unless most regions are down and about to be removed (isMajorityDown).
// The operator then asserts what is proven above: the old primary region is down, and stays down until the other regions
// know of the new epoch. A lease request during the claim shows that the primary is not down, and the claimant waits for the leases
// after all. If the assertion is false, two epochs may serve until their nodes meet. The higher one then continues, and the other's
// entries become a branch.
//
// The probe is not needed for safety. Promises are permanent, so a claim that fails halfway leaves datacenters without
// a source; a probe changes nothing.
import {
  addMs,
  assert,
  createEpoch,
  createInstantMs,
  type DatacenterId,
  EPOCH_MAX,
  type Epoch,
  type InstantMs,
  type LogIndex,
  mustExist,
  type Region,
} from "@kvorum/base";
import type { Member } from "@kvorum/raft";
import { EPOCH_CLAIM_RETRY_MS } from "../limits.ts";
import type { LineageRecord } from "../ports/log-store.ts";
import type { ControlMessage } from "../ports/peer-transport.ts";
import {
  type Answered,
  type ClaimTerms,
  findClaimObstacle,
  findMissingOfMajority,
  findMissingPromises,
} from "./claim-quorum.ts";

/** Timeout for promises when the primary region is declared down, in ms: five of the longest round trips. */
const EPOCH_ANSWER_WAIT_MS = 2000;

type EpochClaimMessage = Extract<ControlMessage, { readonly kind: "epoch_claim" }>;
type EpochPromise = Extract<ControlMessage, { readonly kind: "epoch_promise" }>;
type EpochRefused = Extract<ControlMessage, { readonly kind: "epoch_refused" }>;

/**
 * The epoch of a probe: it is never granted, and the rejection reports the epoch that the receiver has promised or is
 * in.
 */
export const PROBE_EPOCH = createEpoch(0);

/** Claim ids are derived from the clock, so that a late answer to an earlier claim or process is not mistaken for a new one. */
export function claimIdAt(now: InstantMs): number {
  return Math.floor(now * 1000) % 2 ** 31;
}

export interface EpochClaimOptions extends ClaimTerms {
  /** Distinguishes this claim from this replica's earlier ones. */
  readonly claimId: number;
  /** The epoch to end: this replica's epoch at the time of the operator's request. */
  readonly ends: Epoch;
  /** Whether the claimant has joined the cluster; a response to the probe may make it. Default: it has. */
  readonly hasJoined?: () => boolean;
  readonly now: InstantMs;
  /** When the claim times out, by the local clock. */
  readonly deadlineAtMs: InstantMs;
}

/** This replica's current state. */
export interface ClaimantState {
  /** The persisted record. */
  readonly record: LineageRecord;
  /** The epoch and index of its last committed, durable entry. */
  readonly logEpoch: Epoch;
  readonly lastIndex: LogIndex;
}

export type ClaimStep =
  /** Waiting for promises, or for responses to the preceding probe. */
  | { readonly kind: "wait_for_promises"; readonly missing: readonly DatacenterId[] }
  /** Pull committed entries from this datacenter until the log reaches `index` in `logEpoch`; from no other source. */
  | {
      readonly kind: "catch_up";
      readonly datacenter: DatacenterId;
      readonly logEpoch: Epoch;
      readonly index: LogIndex;
    }
  | { readonly kind: "wait_for_lease"; readonly remainingMs: number }
  /** The epoch may begin, with the entry after forkIndex. */
  | { readonly kind: "begin"; readonly epoch: Epoch; readonly forkIndex: LogIndex }
  /** Aborted: an epoch_refused with this message. A retry may succeed. */
  | { readonly kind: "refused"; readonly message: string };

export interface ClaimMessage {
  /** May be this replica: it handles its own claim like any other, and passes the response to the claim. */
  readonly to: DatacenterId;
  readonly message: EpochClaimMessage;
}

interface Promised {
  readonly logEpoch: Epoch;
  readonly lastIndex: LogIndex;
  /** When the last lease that it granted has certainly expired, by the claimant's clock. */
  readonly leaseOverAtMs: InstantMs;
}

/** One claim attempt. Instants are on the claimant's monotonic clock. */
export class EpochClaim {
  readonly #options: EpochClaimOptions;
  /** Each datacenter's probe response: the latest epoch that it has promised or is in. */
  readonly #seen = new Map<DatacenterId, Epoch>();
  readonly #promised = new Map<DatacenterId, Promised>();
  /** The claimed epoch; null while probing. Never changes once set. */
  #epoch: Epoch | null = null;
  /** The start of the current phase: probing, then claiming. */
  #phaseBeganAtMs: InstantMs;
  #lastSentAtMs = createInstantMs(Number.NEGATIVE_INFINITY);
  #refusal: string | null = null;
  #isLeaderHeard = false;
  /** The datacenters that have promised the claimed epoch to another claimant. */
  readonly #rivalPromises = new Set<DatacenterId>();
  readonly #ignoredLogs = new Set<DatacenterId>();

  constructor(options: EpochClaimOptions) {
    this.#options = options;
    this.#phaseBeganAtMs = options.now;
    this.#refusal = findClaimObstacle(options);
  }

  /** When `tick` next has a message to send. */
  get nextTickAtMs(): InstantMs {
    return addMs(this.#lastSentAtMs, EPOCH_CLAIM_RETRY_MS);
  }

  /** The claim messages due to peers that have not responded. Lost messages are retried. */
  tick(now: InstantMs): readonly ClaimMessage[] {
    if (now < this.nextTickAtMs || this.#refusal !== null) {
      return [];
    }
    this.#lastSentAtMs = now;
    const answered = this.#epoch === null ? this.#seen : this.#promised;
    const message: EpochClaimMessage = {
      kind: "epoch_claim",
      epoch: this.#epoch ?? PROBE_EPOCH,
      claimId: this.#options.claimId,
    };
    return this.#options.members
      .filter(({ datacenter }) => !answered.has(datacenter))
      .map(({ datacenter }) => ({ to: datacenter, message }));
  }

  promised(from: DatacenterId, promise: EpochPromise, now: InstantMs): void {
    if (promise.claimId !== this.#options.claimId || promise.epoch !== this.#epoch) {
      return;
    }
    // Each report is valid on its own, so use the earliest expiry; a restart makes later reports more conservative.
    const leaseOverAtMs = Math.min(
      addMs(now, promise.leaseRemainingMs),
      this.#promised.get(from)?.leaseOverAtMs ?? Number.POSITIVE_INFINITY,
    );
    const { logEpoch, lastIndex } = promise;
    this.#promised.set(from, { logEpoch, lastIndex, leaseOverAtMs: createInstantMs(leaseOverAtMs) });
  }

  refused(from: DatacenterId, refusal: EpochRefused, now: InstantMs): void {
    if (refusal.claimId !== this.#options.claimId) {
      return;
    }
    if (this.#epoch === null) {
      this.#seen.set(from, refusal.promised);
      this.#claimIfAnswered(now);
    } else if (refusal.epoch === this.#epoch) {
      this.#rivalPromises.add(from);
      if (refusal.promised !== this.#epoch || !this.#canWin()) {
        this.#refusal ??= `${from} has promised epoch ${refusal.promised} to another claimant, or is in it`;
      }
    }
  }

  /** Whether the datacenters that answered the probe and have not refused are enough. */
  #canWin(): boolean {
    const open = [...this.#seen, ...this.#promised].filter(([datacenter]) => !this.#rivalPromises.has(datacenter));
    return this.#missing(createInstantMs(Number.POSITIVE_INFINITY), new Map<DatacenterId, unknown>(open)).length === 0;
  }

  ignoreLogOf(datacenter: DatacenterId): void {
    this.#ignoredLogs.add(datacenter);
  }

  /** Aborts if the log that the claimant has fetched names other members, since other promises are then needed. */
  checkMembers(members: readonly Member[]): void {
    if (members !== this.#options.members) {
      this.#refusal ??=
        "the claimant has only now learned that a datacenter was added or removed; run the command again";
    }
  }

  /** Aborts if the log that the claimant has fetched turns the region lease off, since the old primary may then serve without one. */
  checkLease(isLeaseNeeded: boolean): void {
    this.#refusal ??= findClaimObstacle({ ...this.#options, isLeaseNeeded });
  }

  /** A leader has requested a lease since this claim began. */
  leaderHeard(): void {
    this.#isLeaderHeard = true;
  }

  /** Returns the claimant's next action. */
  step(state: ClaimantState, now: InstantMs): ClaimStep {
    const { deadlineAtMs } = this.#options;
    this.#refuseIfEnded(state.record.epoch);
    this.#claimIfAnswered(now);
    const promised = state.record.promised;
    if (this.#epoch !== null && promised !== null && promised.epoch > this.#epoch) {
      this.#refusal ??= `this datacenter has promised epoch ${promised.epoch} to ${promised.claimant} meanwhile`;
    }
    const step = this.#refusal === null ? this.#nextStep(state, now) : this.#giveUp(this.#refusal);
    if (step.kind === "begin" || step.kind === "refused" || now < deadlineAtMs) {
      return step;
    }
    return this.#giveUp(this.#describe(step));
  }

  #nextStep(state: ClaimantState, now: InstantMs): ClaimStep {
    const epoch = this.#epoch;
    const missing = this.#missing(now, epoch === null ? this.#seen : this.#promised);
    if (epoch === null || missing.length > 0) {
      return { kind: "wait_for_promises", missing };
    }
    const ahead = this.#mostAdvanced();
    if (isBehind(state, ahead)) {
      return { kind: "catch_up", datacenter: ahead.datacenter, logEpoch: ahead.logEpoch, index: ahead.lastIndex };
    }
    const remainingMs = this.#leaseRemainingMs(now);
    return remainingMs > 0
      ? { kind: "wait_for_lease", remainingMs }
      : { kind: "begin", epoch, forkIndex: state.lastIndex };
  }

  /** The epoch that the operator saw fail has already ended, and the next one's primary may be healthy. */
  #refuseIfEnded(epoch: Epoch): void {
    if (this.#epoch === null ? epoch > this.#options.ends : epoch >= this.#epoch) {
      this.#refusal ??= `epoch ${epoch} has begun meanwhile, so epoch ${this.#options.ends} has already ended; check the status`;
    }
  }

  /**
   * Once the datacenters that a claim needs have answered the probe, claims the first epoch above the highest reported one whose
   * owning region has answered too.
   */
  #claimIfAnswered(now: InstantMs): void {
    if (this.#epoch !== null || this.#refusal !== null || this.#missing(now, this.#seen).length > 0) {
      return;
    }
    if (this.#options.hasJoined?.() === false) {
      this.#refusal =
        "no datacenter that responded has ever received anything from the cluster, so the epoch would be a new, empty cluster";
      return;
    }
    const highest = Math.max(...this.#seen.values());
    let epoch = highest + 1;
    // The claimant's own region has answered.
    while (findMissingOfMajority(this.#options.members, this.#regionOwning(epoch), this.#seen).length > 0) {
      epoch += 1;
    }
    if (epoch > EPOCH_MAX) {
      this.#refusal = `epoch ${EPOCH_MAX} is the last one that a versionstamp can hold`;
      return;
    }
    this.#epoch = createEpoch(epoch);
    this.#phaseBeganAtMs = now;
    this.#lastSentAtMs = createInstantMs(Number.NEGATIVE_INFINITY);
  }

  /** The required datacenters that have not responded; empty once there are enough responses. */
  #missing(now: InstantMs, answers: Answered): readonly DatacenterId[] {
    const awaited = this.#awaited(now, answers);
    const missing = awaited.length > 0 ? awaited : findMissingPromises(this.#options, answers);
    return missing.length > 0 || this.#epoch === null
      ? missing
      : findMissingOfMajority(this.#options.members, this.#regionOwning(this.#epoch), answers);
  }

  /** The region that may claim an epoch. Regions are ordered by name, since nodes may list their peers in any order. */
  #regionOwning(epoch: number): Region {
    const regions = [...new Set(this.#options.members.map(({ region }) => region))].sort();
    return mustExist(regions[(epoch - 1) % regions.length], "a region");
  }

  /** With the primary declared down, the claim still waits up to a timeout for every datacenter, since any may have the newest log. */
  #awaited(now: InstantMs, answers: Answered): readonly DatacenterId[] {
    const { members, isPrimaryDown } = this.#options;
    return isPrimaryDown && now < addMs(this.#phaseBeganAtMs, EPOCH_ANSWER_WAIT_MS)
      ? members
          .map(({ datacenter }) => datacenter)
          .filter((datacenter) => !answers.has(datacenter) && (this.#epoch === null || this.#seen.has(datacenter)))
      : [];
  }

  #mostAdvanced(): Promised & { readonly datacenter: DatacenterId } {
    const [first, ...rest] = [...this.#promised]
      .filter(([datacenter]) => !this.#ignoredLogs.has(datacenter))
      .map(([datacenter, promised]) => ({ datacenter, ...promised }));
    assert(first !== undefined, "a claim that lacks nothing has a promise");
    return rest.reduce((best, next) => (isBehind(best, next) ? next : best), first);
  }

  #leaseRemainingMs(now: InstantMs): number {
    if (this.#options.isPrimaryDown && !this.#isLeaderHeard) {
      return 0;
    }
    return Math.max(0, ...[...this.#promised.values()].map(({ leaseOverAtMs }) => leaseOverAtMs - now));
  }

  #giveUp(message: string): ClaimStep {
    this.#refusal = message;
    return { kind: "refused", message };
  }

  #describe(step: Exclude<ClaimStep, { readonly kind: "begin" | "refused" }>): string {
    switch (step.kind) {
      case "wait_for_promises":
        return `no promise of ${step.missing.join(", ")}; ${this.#needed()}`;
      case "catch_up":
        return `${step.datacenter} has entries up to ${step.index} that did not arrive in time`;
      case "wait_for_lease":
        return `a region lease of the old primary may be valid for another ${Math.ceil(step.remainingMs)} ms`;
    }
  }

  #needed(): string {
    const { self, isLeaseNeeded } = this.#options;
    const forLease = isLeaseNeeded ? ", and for the region lease a datacenter in each of a majority of regions" : "";
    return this.#options.isPrimaryDown
      ? `with the primary down a majority of ${self.region} is needed${forLease}`
      : `every datacenter of a majority of regions is needed, ${self.region} among them`;
  }
}

interface LogEnd {
  readonly logEpoch: Epoch;
  readonly lastIndex: LogIndex;
}

/** Compares logs as Raft does (§5.4.1), with the epoch instead of the term. */
function isBehind(log: LogEnd, other: LogEnd): boolean {
  return other.logEpoch > log.logEpoch || (other.logEpoch === log.logEpoch && other.lastIndex > log.lastIndex);
}
