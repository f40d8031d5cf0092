// The divergence alarm. Voters broadcast their digests, and a replica that a majority of them contradicts raises the
// alarm permanently. Learners also receive all voters' digests, since their source may have diverged in the same way.
// A provisional cluster that has met an existing history raises it too (history-conflict.ts).
import { type DatacenterId, type InstantMs, mustExist } from "@kvorum/base";
import type { Membership } from "../cluster/membership.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { Divergence } from "../operator/status.ts";
import type { DigestStatement } from "../ports/peer-transport.ts";
import { DigestComparison } from "./digest-comparison.ts";

export interface DivergenceAlarmOptions {
  readonly self: DatacenterId;
  readonly membership: Membership;
  readonly observer: ReplicaObserver;
  /** The initial digest; null if nothing was applied. */
  readonly applied: DigestStatement | null;
}

export class DivergenceAlarm {
  readonly #options: DivergenceAlarmOptions;
  readonly #comparison: DigestComparison;
  #divergence: Divergence | null = null;

  constructor(options: DivergenceAlarmOptions) {
    this.#options = options;
    this.#comparison = new DigestComparison(options);
  }

  /** Set once divergence is detected; the state can no longer be trusted. */
  get divergence(): Divergence | null {
    return this.#divergence;
  }

  /** The newest digest of this replica. */
  get newest(): DigestStatement | null {
    return this.#comparison.newest;
  }

  /** A one-sentence description. Precondition: the replica has diverged. */
  get description(): string {
    const { index, own, others, datacenter } = mustExist(this.#divergence ?? undefined, "a divergence");
    return index === 0
      ? `${this.#options.self} belongs to a new cluster (history ${own}) that has stopped, because ${datacenter} has the existing history ${others}`
      : `the state of ${this.#options.self} differs from that of ${datacenter} at index ${index}: ${own} against ${others}`;
  }

  /** An entry was applied here. */
  applied(statement: DigestStatement, now: InstantMs): void {
    this.#comparison.applied({ index: statement.index, digest: statement.digest }, now);
  }

  /** Records the digest of another replica in this epoch. */
  stated(from: DatacenterId, statement: DigestStatement, now: InstantMs): void {
    this.#comparison.stated(from, statement, now);
  }

  /** The state was replaced by another. */
  reset(applied: DigestStatement | null): void {
    this.#comparison.reset(applied);
  }

  /**
   * Compares the digests received so far.
   * @returns whether the alarm was raised just now
   */
  tick(now: InstantMs): boolean {
    const found = this.#findContradiction(now);
    if (found !== null) {
      this.raise(found);
    }
    return found !== null;
  }

  raise(divergence: Divergence): void {
    this.#divergence = divergence;
    this.#options.observer.event("diverged", { ...divergence });
  }

  #findContradiction(now: InstantMs): Divergence | null {
    const verdict = this.#comparison.verdict(this.#options.membership.configuration.voters, now);
    if (verdict.kind !== "diverged") {
      return null;
    }
    const { other, datacenter } = mustExist(verdict.others[0], "a contradiction");
    return { index: verdict.index, own: verdict.own, others: other, datacenter };
  }
}
