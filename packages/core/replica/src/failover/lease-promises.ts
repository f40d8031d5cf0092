// The granter's side of the region lease (region-lease.ts): what this datacenter has granted, and until when.
//
// Grants are kept in memory only. After a restart the replica assumes that it granted a full lease just before, and
// tells claimants to wait for one lease duration. Its promise of a later epoch must survive, and is on disk
// (LineageRecord).
import { addMs, type Epoch, type InstantMs } from "@kvorum/base";
import type { ControlMessage } from "../ports/peer-transport.ts";

type LeaseRequestMessage = Extract<ControlMessage, { readonly kind: "lease_request" }>;

export type LeaseAnswer =
  | { readonly kind: "grant"; readonly message: Extract<ControlMessage, { readonly kind: "lease_grant" }> }
  /**
   * `earlier_epoch`: a later epoch was promised, has begun, or was granted a lease. `too_long`: the requested duration
   * exceeds the cluster's.
   */
  | { readonly kind: "refuse"; readonly reason: "earlier_epoch" | "too_long" };

export interface LeasePromisesOptions {
  /** The maximum lease duration, in ms; also what an earlier process of this replica is assumed to have granted. */
  readonly durationMsMax: () => number;
  /** The process start time, by the local clock. */
  readonly startedAtMs: InstantMs;
  /** The latest epoch that was promised or has begun, as read from disk. */
  readonly epoch: Epoch;
}

export class LeasePromises {
  readonly #durationMsMax: () => number;
  readonly #startedAtMs: InstantMs;
  /** The latest expiry of any lease granted here, by the local clock. Never decreases. */
  #grantedUntilMs: InstantMs;
  /** Grants are for this epoch or a later one. Never decreases. */
  #epoch: Epoch;

  constructor({ durationMsMax, startedAtMs, epoch }: LeasePromisesOptions) {
    this.#durationMsMax = durationMsMax;
    this.#startedAtMs = startedAtMs;
    this.#grantedUntilMs = startedAtMs;
    this.#epoch = epoch;
  }

  /**
   * Call only on a replica that may grant for its region: caught up with its epoch, not diverged, and not replacing its
   * state.
   */
  answer(request: LeaseRequestMessage, now: InstantMs): LeaseAnswer {
    if (request.epoch < this.#epoch) {
      return { kind: "refuse", reason: "earlier_epoch" };
    }
    if (request.durationMs > this.#durationMsMax()) {
      return { kind: "refuse", reason: "too_long" };
    }
    this.#epoch = request.epoch;
    this.#grantedUntilMs = later(this.#grantedUntilMs, addMs(now, request.durationMs));
    const { epoch, requestId } = request;
    return { kind: "grant", message: { kind: "lease_grant", epoch, requestId } };
  }

  /**
   * Rejects further grants to epochs before one that is being promised or has begun. Call before the promise is on
   * disk.
   */
  fenceBefore(epoch: Epoch): void {
    if (epoch > this.#epoch) {
      this.#epoch = epoch;
    }
  }

  /** The maximum remaining time of any lease granted here, in ms; 0 if all have expired. */
  leaseRemainingMs(now: InstantMs): number {
    return Math.max(0, this.#grantedUntilMs - now, this.#startedAtMs + this.#durationMsMax() - now);
  }
}

function later(a: InstantMs, b: InstantMs): InstantMs {
  return a > b ? a : b;
}
