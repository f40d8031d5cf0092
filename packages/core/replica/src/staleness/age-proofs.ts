// The age of this replica's state, proven by its own clock: from confirmed heartbeats at a leader, and from source
// responses at a learner (state-age.ts). A follower needs no proof: its leader is nearby.
import { createInstantMs, type InstantMs } from "@kvorum/base";
import type { Applier } from "../apply/applier.ts";
import type { EpochCoordinator } from "../failover/epoch-coordinator.ts";
import { CLOCK_DRIFT_SHARE_MAX } from "../limits.ts";
import type { Roles } from "../roles/roles.ts";
import { type AgeAnswer, StateAge } from "./state-age.ts";

const UNKNOWN = createInstantMs(Number.NaN);

export interface AgeProofsOptions {
  readonly applier: Applier;
  readonly epochs: () => EpochCoordinator;
  readonly roles: () => Roles;
}

export class AgeProofs {
  readonly #options: AgeProofsOptions;
  readonly #learned = new StateAge({ clockDriftShareMax: CLOCK_DRIFT_SHARE_MAX });

  constructor(options: AgeProofsOptions) {
    this.#options = options;
  }

  /** Records that a message with this local timestamp was sent to a source. */
  asked(at: InstantMs): void {
    this.#learned.asked(at);
  }

  answered(answer: AgeAnswer): void {
    this.#learned.answered(answer);
  }

  /** Called when the role or the state has changed, which invalidates earlier proofs. */
  reset(): void {
    this.#learned.reset();
  }

  /** Everything acknowledged before this instant has been applied here; NaN when nothing is proven. */
  appliedAsOfMs(now: InstantMs): InstantMs {
    const { role } = this.#options.roles();
    const { appliedIndex } = this.#options.applier;
    if (role.kind === "learner") {
      return this.#learned.provenAsOfMs(appliedIndex);
    }
    return appliedIndex === role.commitIndex ? this.knownAsOfMs(now) : UNKNOWN;
  }

  /** Everything acknowledged before this instant is at or below the commit index known here; NaN when nothing is proven. */
  knownAsOfMs(now: InstantMs): InstantMs {
    const { role } = this.#options.roles();
    if (role.kind === "learner") {
      return this.#learned.knownAsOfMs(role.commitIndex);
    }
    const isServing = role.isLeader && this.#options.epochs().mayServe(true, now);
    return isServing ? role.confirmedAtMs : UNKNOWN;
  }
}
