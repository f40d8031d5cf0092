// A replica with an empty disk may have been wiped, and have lost its promises. Granting a lease to an epoch that it
// had promised to reject, or promising an epoch twice, would break the proof in epoch-claim.ts.
//
// So it asks which epochs were promised, until another datacenter in each of a majority of regions has responded. That
// majority shares a region with any successful claim, and all of that region's datacenters promised, so the result is
// at least the lost promise. Meanwhile it grants, promises and writes nothing, so a crash restarts recovery. In a new
// cluster all replicas ask and respond. Assumes that no other disk was lost at the same time.
import { addMs, createEpoch, createInstantMs, type DatacenterId, type Epoch, type InstantMs } from "@kvorum/base";
import type { Member } from "@kvorum/raft";
import { EPOCH_CLAIM_RETRY_MS } from "../limits.ts";
import type { LineageRecord } from "../ports/log-store.ts";
import type { ControlMessage } from "../ports/peer-transport.ts";
import { type ClaimMessage, PROBE_EPOCH } from "./epoch-claim.ts";
import { majorityOfRegions } from "./region-lease.ts";

/** Distinguishes responses to recovery queries from responses to claims, whose ids are higher. */
export const RECOVERY_CLAIM_ID = 0;

export class EpochRecovery {
  readonly #self: DatacenterId;
  readonly #members: readonly Member[];
  readonly #answered = new Set<DatacenterId>();
  #lastSentAtMs = createInstantMs(Number.NEGATIVE_INFINITY);
  #highest: { readonly epoch: Epoch; readonly from: DatacenterId } | null = null;

  constructor(self: DatacenterId, members: readonly Member[]) {
    this.#self = self;
    this.#members = members;
  }

  /** Enough peers have responded: `record` may be written, and the replica may then grant and promise. */
  get isDone(): boolean {
    const heard = this.#members.filter(({ datacenter }) => this.#answered.has(datacenter));
    return new Set(heard.map(({ region }) => region)).size >= majorityOfRegions(this.#members);
  }

  /** The initial record: a promise of the highest reported epoch, to the peer that reported it. */
  get record(): LineageRecord {
    const highest = this.#highest;
    const promised = highest === null ? null : { epoch: highest.epoch, claimant: highest.from };
    return { epoch: createEpoch(0), promised, resetting: false };
  }

  get nextTickAtMs(): InstantMs {
    return addMs(this.#lastSentAtMs, EPOCH_CLAIM_RETRY_MS);
  }

  /** The queries that are due. @param asksAll also those that have responded, which may have data by now */
  tick(now: InstantMs, asksAll = false): readonly ClaimMessage[] {
    if (now < this.nextTickAtMs) {
      return [];
    }
    this.#lastSentAtMs = now;
    const message = { kind: "epoch_claim", epoch: PROBE_EPOCH, claimId: RECOVERY_CLAIM_ID } as const;
    return this.#members
      .filter(({ datacenter }) => datacenter !== this.#self && (asksAll || !this.#answered.has(datacenter)))
      .map(({ datacenter }) => ({ to: datacenter, message }));
  }

  answered(from: DatacenterId, answer: Extract<ControlMessage, { readonly kind: "epoch_refused" }>): void {
    if (from === this.#self) {
      return;
    }
    if (answer.claimId === RECOVERY_CLAIM_ID) {
      this.#answered.add(from);
    }
    // Also from the response to a claim, which can end a blank start.
    if (answer.promised > (this.#highest?.epoch ?? 0)) {
      this.#highest = { epoch: answer.promised, from };
    }
  }
}
