// The ring buffer in which a replica keeps commit times, digests and byte totals by log index.
import type { LogIndex } from "@kvorum/base";

/**
 * Keeps one value for each recent log index. Indexes that are equal modulo `capacity` replace each other.
 * The arrays grow with use, because a simulation starts many replicas, and most never fill them.
 */
export class IndexRing<T> {
  readonly #capacity: number;
  #indexes: LogIndex[] = [];
  #values: T[] = [];

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  set(index: LogIndex, value: T): void {
    const slot = index % this.#capacity;
    this.#indexes[slot] = index;
    this.#values[slot] = value;
  }

  /** Undefined if the index was never set, or was evicted. */
  find(index: LogIndex): T | undefined {
    const slot = index % this.#capacity;
    return this.#indexes[slot] === index ? this.#values[slot] : undefined;
  }

  clear(): void {
    this.#indexes = [];
    this.#values = [];
  }
}
