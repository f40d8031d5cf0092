// A set of operations in flight. It recreates itself, since an embedded store has no periodic timer that could (recreated.ts).
import { recreated } from "@kvorum/base";

/** Deletions between two copies, unless the set is larger: a few milliseconds of reads. */
const DELETIONS_PER_COPY = 256;

export class InFlightSet<Item> {
  #items = new Set<Item>();
  #deletions = 0;

  get size(): number {
    return this.#items.size;
  }

  has(item: Item): boolean {
    return this.#items.has(item);
  }

  add(item: Item): void {
    this.#items.add(item);
  }

  /** @returns whether it was present */
  delete(item: Item): boolean {
    if (++this.#deletions > Math.max(DELETIONS_PER_COPY, this.#items.size)) {
      this.#deletions = 0;
      this.#items = recreated(this.#items);
    }
    return this.#items.delete(item);
  }

  /** A copy of the items, oldest first. */
  toArray(): readonly Item[] {
    return [...this.#items];
  }
}
