// What part this replica takes in its cluster at this moment: one state, and what follows from it, for everybody who must know.
import type { DatacenterId } from "@kvorum/base";
import type { DiskCapacity } from "../ports/disk-capacity.ts";
import type { LogStore } from "../ports/log-store.ts";

/** The first that holds, from top to bottom. */
export type Part =
  /** Its state differs from the others': it does nothing any more. */
  | { readonly kind: "diverged" }
  /** It is becoming something else: log and state belong to that change. */
  | { readonly kind: "changing" }
  /** Its disk is empty, and it has yet to learn what it may have forgotten. */
  | { readonly kind: "blank" }
  /** It has promised a later epoch to a claimant: the present one is over for it. `isFetching`: as below. */
  | { readonly kind: "frozen"; readonly claimant: DatacenterId | null; readonly isFetching: boolean }
  /** It takes a snapshot in the place of its state. */
  | { readonly kind: "fetching" }
  /** It has been asked to stop. */
  | { readonly kind: "leaving" }
  /** It votes or learns, as its role says. */
  | { readonly kind: "active" };

export interface ParticipationOptions {
  readonly log: Pick<LogStore, "lineage">;
  readonly capacity: DiskCapacity;
  readonly alarm: { readonly divergence: object | null };
  readonly epochs: { readonly isStartingBlank: boolean; readonly isFrozen: boolean };
  readonly catchUp: { readonly isBusy: boolean };
  readonly ending: { readonly isEnding: boolean };
  readonly roles: () => {
    readonly isChanging: boolean;
    readonly role: { readonly kind: "voter" | "learner"; readonly isLeader: boolean };
  };
}

export class Participation {
  readonly #options: ParticipationOptions;

  constructor(options: ParticipationOptions) {
    this.#options = options;
  }

  get part(): Part {
    const { log, alarm, epochs, catchUp, ending, roles } = this.#options;
    if (alarm.divergence !== null) {
      return { kind: "diverged" };
    }
    if (roles().isChanging) {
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
    return { kind: ending.isEnding ? "leaving" : "active" };
  }

  /** Whether time means anything to the role: elections, heartbeats, pulls. A frozen voter waits to become a learner. */
  get hasTime(): boolean {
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

  /** Whether it takes part in consensus, or would if it were asked to. */
  get takesVotersMail(): boolean {
    const { kind } = this.part;
    return kind === "active" || kind === "leaving" || kind === "fetching";
  }

  /** Whether it can say how far its log reaches, and answer for it. */
  get isSound(): boolean {
    const { part } = this;
    return part.kind === "frozen" ? !part.isFetching : !["diverged", "changing", "fetching"].includes(part.kind);
  }

  /** Whether it grants leases to the present epoch. */
  get isInItsEpoch(): boolean {
    const { kind } = this.part;
    return kind === "active" || kind === "leaving";
  }

  /** Its disk takes no entries while others may go on: its learners do better elsewhere. */
  get isFallingBehind(): boolean {
    const { capacity, roles, epochs } = this.#options;
    return capacity.isExhausted && !roles().role.isLeader && !epochs.isFrozen;
  }

  /** Whether others may rely on it for entries and snapshots. What a frozen one has may be about to be given up: only its claimant takes it. */
  isSourceFor(learner: DatacenterId): boolean {
    const { part } = this;
    return part.kind === "frozen"
      ? part.claimant === learner && !part.isFetching
      : (part.kind === "active" || part.kind === "blank") && !this.isFallingBehind;
  }
}
