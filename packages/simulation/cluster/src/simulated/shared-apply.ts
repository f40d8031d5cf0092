// Applies an entry once for all replicas of a simulated cluster. The first replica to reach it runs the state machine, and the
// others adopt the result: a state in memory is an immutable value. This saves CPU time and changes nothing on virtual time.
//
// Replicas can still diverge, and their digests then show it:
// - A result is adopted only for the same entry, and only by a replica with the digest that it was computed from.
// - A replica that restarts or installs a snapshot applies all later entries itself, so a wrong recovery is not overwritten.
// - Every replica applies a sample of the entries itself.
//
// A sample can miss a rare nondeterminism, so `kvorum sim`, which looks for such bugs, does not share.
import { equalBytes, mustExist } from "@kvorum/base";
import type { AppliedEntry, StateMachine, Transition } from "@kvorum/kv";
import type { Entry } from "@kvorum/raft";
import type { ApplyEntries } from "@kvorum/replica";
import { MemoryStateStore } from "@kvorum/storage";
import { SEPARATE_APPLY_INTERVAL_ENTRIES, SHARED_RESULTS_BYTES_MAX, SHARED_RESULTS_MAX } from "./limits.ts";
import type { SimDatacenter } from "./sim-datacenter.ts";

interface Result {
  readonly frame: Uint8Array;
  readonly applied: AppliedEntry;
  readonly transition: Transition;
  readonly image: MemoryStateStore["image"];
  /** The number of replicas that have not reached the entry. */
  replicasBehind: number;
}

/** Affects the processes that run now, if their state is in memory. */
export function shareApply(datacenters: readonly SimDatacenter[]): void {
  const results = new SharedResults();
  for (const { process } of datacenters) {
    if (process?.stores.state instanceof MemoryStateStore) {
      process.replica?.simulation.delegateApply(results.join(process.stores.state));
    }
  }
}

class SharedResults {
  /** Keyed by log index. Invariant: the keys are consecutive, and end at the index of #newest. */
  readonly #results = new Map<number, Result>();
  #newest: { readonly epoch: number; readonly index: number } = { epoch: 0, index: 0 };
  #sizeBytes = 0;
  #replicas = 0;

  join(store: MemoryStateStore): ApplyEntries {
    this.#replicas += 1;
    return (machine, entries) =>
      entries.map((entry) => this.#adopt(store, machine, entry) ?? this.#apply(store, machine, entry));
  }

  #adopt(store: MemoryStateStore, machine: StateMachine, { index, frame }: Entry): AppliedEntry | undefined {
    const result = this.#results.get(index);
    if (result === undefined || (result.frame !== frame && !equalBytes(result.frame, frame))) {
      return undefined;
    }
    result.replicasBehind -= 1;
    if (index % SEPARATE_APPLY_INTERVAL_ENTRIES === 0 || !machine.canCommit(result.transition)) {
      return undefined;
    }
    store.replaceImage(result.image);
    machine.commit(result.transition);
    return result.applied;
  }

  #apply(store: MemoryStateStore, machine: StateMachine, entry: Entry): AppliedEntry {
    const { entries, transition } = store.transact((writer) => machine.stage(writer, [entry]));
    machine.commit(transition);
    const applied = mustExist(entries[0], "the applied entry");
    if ((entry.epoch - this.#newest.epoch || entry.index - this.#newest.index) > 0) {
      this.#add({ frame: entry.frame, applied, transition, image: store.image, replicasBehind: this.#replicas - 1 });
    }
    return applied;
  }

  #add(result: Result): void {
    const { index } = result.applied;
    // A forced failover reuses indexes, and the adversary's entries leave a gap.
    if (index !== this.#newest.index + 1) {
      this.#results.clear();
      this.#sizeBytes = 0;
    }
    this.#newest = result.applied;
    this.#results.set(index, result);
    this.#sizeBytes += result.frame.length;
    this.#evict();
  }

  #evict(): void {
    for (let index = this.#newest.index - this.#results.size + 1; this.#results.size > 0; index++) {
      const { frame, replicasBehind } = mustExist(this.#results.get(index), "the oldest shared result");
      if (
        replicasBehind > 0 &&
        this.#results.size <= SHARED_RESULTS_MAX &&
        this.#sizeBytes <= SHARED_RESULTS_BYTES_MAX
      ) {
        return;
      }
      this.#results.delete(index);
      this.#sizeBytes -= frame.length;
    }
  }
}
