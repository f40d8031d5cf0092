// The replica's current participation state, and the predicates derived from it.
import type { DatacenterId } from "@kvorum/base";
import type { DiskCapacity } from "../ports/disk-capacity.ts";
import type { LogStore } from "../ports/log-store.ts";

/** In order of precedence: the first that applies. */
export type Part =
  /** The replica's state has diverged from its peers': it is permanently inactive. */
  | { readonly kind: "diverged" }
  /** Changing role: the change has exclusive use of log and state. */
  | { readonly kind: "changing" }
  /** The replica's disk is empty, and it has not yet learned from its peers what it may have lost. */
  | { readonly kind: "blank" }
  /** The replica has promised a later epoch to a claimant, and has left the current one. `isFetching`: as below. */
  | { readonly kind: "frozen"; readonly claimant: DatacenterId | null; readonly isFetching: boolean }
  /** The replica is fetching a snapshot to replace its state. */
  | { readonly kind: "fetching" }
  /** The replica is shutting down. */
  | { readonly kind: "leaving" }
  /** The replica acts as a voter or learner, according to its role. */
  | { readonly kind: "active" };

export interface ParticipationOptions {
  readonly log: Pick<LogStore, "lineage">;
  readonly capacity: DiskCapacity;
  readonly alarm: { readonly divergence: object | null };
  readonly epochs: { readonly isStartingBlank: boolean; readonly isFrozen: boolean };
  readonly catchUp: { readonly isBusy: boolean };
  readonly gracefulShutdown: { readonly isInProgress: boolean };
  readonly roles: () => {
    readonly isChangeRequested: boolean;
    readonly role: { readonly kind: "voter" | "learner"; readonly isLeader: boolean };
  };
}

export class Participation {
  readonly #options: ParticipationOptions;

  constructor(options: ParticipationOptions) {
    this.#options = options;
  }

  get part(): Part {
    const { log, alarm, epochs, catchUp, gracefulShutdown, roles } = this.#options;
    if (alarm.divergence !== null) {
      return { kind: "diverged" };
    }
    if (roles().isChangeRequested) {
      return { kind: "changing" };
    }
    if (epochs.isStartingBlank) {
      return { kind: "blank" };
    }
    if (epochs.isFrozen) {
      return { kind: "frozen", claimant: log.lineage.promised?.claimant ?? null, isFetching: catchUp.isBusy };
    }
    if (catchUp.isBusy) {
      return { kind: "fetching" };
    }
    return { kind: gracefulShutdown.isInProgress ? "leaving" : "active" };
  }

  /** Whether the role is ticked: elections, heartbeats, pulls. A frozen voter waits to become a learner. */
  get isTicking(): boolean {
    const { part } = this;
    const isLearner = this.#options.roles().role.kind === "learner";
    switch (part.kind) {
      case "frozen":
        return isLearner && !part.isFetching;
      case "fetching":
        return !isLearner;
      default:
        return part.kind === "active" || part.kind === "leaving";
    }
  }

  get isFetching(): boolean {
    return this.#options.catchUp.isBusy;
  }

  /** Whether it takes part in consensus, or would if it were asked to. */
  get acceptsRaftMessages(): boolean {
    const { kind } = this.part;
    return kind === "active" || kind === "leaving" || kind === "fetching";
  }

  /** Whether it can reliably report its log position. */
  get isSound(): boolean {
    const { part } = this;
    return part.kind === "frozen" ? !part.isFetching : !["diverged", "changing", "fetching"].includes(part.kind);
  }

  /** Whether it grants leases to the current epoch. */
  get isInItsEpoch(): boolean {
    const { kind } = this.part;
    return kind === "active" || kind === "leaving";
  }

  /** The replica's disk accepts no entries while others may advance: its learners should use another source. */
  get isFallingBehind(): boolean {
    const { capacity, roles, epochs } = this.#options;
    return capacity.isExhausted && !roles().role.isLeader && !epochs.isFrozen;
  }

  /**
   * Whether it may serve entries and snapshots. A frozen replica's data may be about to be discarded, so it serves only
   * its claimant.
   */
  isSourceFor(learner: DatacenterId): boolean {
    const { part } = this;
    return part.kind === "frozen"
      ? part.claimant === learner && !part.isFetching
      : (part.kind === "active" || part.kind === "blank") && !this.isFallingBehind;
  }
}
