// The promiser's side of a claim (epoch-claim.ts). Once a promise is on disk, this replica never again takes part in an
// earlier epoch.
//
// From then on the replica is frozen: in the old epoch it accepts no entries, grants no lease, and does not vote, lead
// or acknowledge. So the log position that it reports stays true. It may still ship its entries on request.
//
// A wiped disk has lost its promises: see epoch-recovery.ts.
import type { DatacenterId, Epoch, LogIndex } from "@kvorum/base";
import { highestEpochOf, isFrozen } from "../log/lineage.ts";
import type { LineageRecord } from "../ports/log-store.ts";
import type { ControlMessage } from "../ports/peer-transport.ts";

type EpochClaimMessage = Extract<ControlMessage, { readonly kind: "epoch_claim" }>;

/** This replica's current state. */
export interface PromiserState {
  /** The persisted record. */
  readonly record: LineageRecord;
  /** The epoch and index of its last committed, durable entry. */
  readonly logEpoch: Epoch;
  readonly lastIndex: LogIndex;
  /** LeasePromises.leaseRemainingMs. */
  readonly leaseRemainingMs: number;
}

export type ClaimAnswer =
  | {
      readonly kind: "send";
      readonly message: Extract<ControlMessage, { readonly kind: "epoch_promise" | "epoch_refused" }>;
    }
  /**
   * Freeze, persist this record, then call again: the result is the promise, with the log and lease as of then. The
   * claimant retries, so the claim may be dropped.
   */
  | { readonly kind: "promise"; readonly record: LineageRecord };

/** Promises an epoch to its first claimant, if it is later than any that was promised or has begun. */
export function answerClaim(state: PromiserState, claim: EpochClaimMessage, from: DatacenterId): ClaimAnswer {
  const { record, logEpoch, lastIndex, leaseRemainingMs } = state;
  const { epoch, claimId } = claim;
  const { promised } = record;
  const highest = highestEpochOf(record);
  if (epoch > highest) {
    return { kind: "promise", record: { ...record, promised: { epoch, claimant: from } } };
  }
  if (isFrozen(record) && promised?.epoch === epoch && promised.claimant === from) {
    return { kind: "send", message: { kind: "epoch_promise", epoch, claimId, logEpoch, lastIndex, leaseRemainingMs } };
  }
  return { kind: "send", message: { kind: "epoch_refused", epoch, claimId, promised: highest, lastIndex } };
}
