// Before a replica with an empty disk does anything, it learns whether the cluster is new, and which epochs it may have
// promised (epoch-recovery.ts).
//
// A disk is empty on first start and after disk loss. Raft distinguishes the two among the voters it knows (its
// recovery.ts), but the voter list was in the lost log. After the primary region has moved, the initial configuration
// names former voters; if all were wiped, they would bootstrap a second cluster. So the replica asks every peer whether
// it has a log. If any does, the replica starts as a learner, and the cluster's configuration decides its role.
//
// The replica bootstraps a new cluster once every member has reported an empty disk. After a grace period, a majority of the members or of the
// voters is enough, and the new cluster is provisional towards the others (history-gate.ts).
import { addMs, type DatacenterId, type InstantMs } from "@kvorum/base";
import type { Member } from "@kvorum/raft";
import { BLANK_START_GRACE_MS } from "../limits.ts";
import type { LineageRecord } from "../ports/log-store.ts";
import type { ControlMessage } from "../ports/peer-transport.ts";
import type { ClaimMessage } from "./epoch-claim.ts";
import { EpochRecovery } from "./epoch-recovery.ts";

export interface BlankStartOptions {
  readonly self: DatacenterId;
  readonly members: readonly Member[];
  /** The voters of a new cluster. */
  readonly voters: readonly DatacenterId[];
  /** Whether there may be promises to recover. */
  readonly isLeaseNeeded: boolean;
  readonly mayBootstrap: () => boolean;
  readonly now: InstantMs;
}

/** The initial lineage record, and whether a cluster exists to join. */
export interface BlankStartOutcome {
  readonly kind: "new" | "existing";
  readonly record: LineageRecord;
  /** The members that have not reported an empty disk. */
  readonly unheard: readonly DatacenterId[];
}

export class BlankStart {
  readonly #options: BlankStartOptions;
  readonly #promises: EpochRecovery;
  readonly #blank = new Set<DatacenterId>();
  #isExisting = false;

  constructor(options: BlankStartOptions) {
    this.#options = options;
    this.#promises = new EpochRecovery(options.self, options.members);
    this.#blank.add(options.self);
  }

  get nextTickAtMs(): InstantMs {
    return this.#promises.nextTickAtMs;
  }

  /** The queries that are due. */
  tick(now: InstantMs): readonly ClaimMessage[] {
    return this.#promises.tick(now, !this.#isExisting && !this.#options.mayBootstrap());
  }

  answered(from: DatacenterId, answer: Extract<ControlMessage, { readonly kind: "epoch_refused" }>): void {
    this.#promises.answered(from, answer);
    if (answer.lastIndex > 0) {
      this.#isExisting = true;
    } else {
      this.#blank.add(from);
    }
  }

  /** Null until enough peers have responded. */
  outcome(now: InstantMs): BlankStartOutcome | null {
    const { record } = this.#promises;
    const unheard = this.#options.members
      .map(({ datacenter }) => datacenter)
      .filter((member) => !this.#blank.has(member));
    if (this.#isExisting) {
      return this.#promises.isDone || !this.#options.isLeaseNeeded ? { kind: "existing", record, unheard } : null;
    }
    return this.#options.mayBootstrap() && this.#isNew(now) ? { kind: "new", record, unheard } : null;
  }

  #isNew(now: InstantMs): boolean {
    const { members, voters, now: startedAtMs } = this.#options;
    const blankVoters = voters.filter((voter) => this.#blank.has(voter)).length;
    const isLong = now >= addMs(startedAtMs, BLANK_START_GRACE_MS);
    const isMajority = 2 * this.#blank.size > members.length || (blankVoters >= 2 && 2 * blankVoters > voters.length);
    return this.#blank.size >= members.length || (isLong && isMajority);
  }
}
