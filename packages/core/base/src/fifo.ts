// A FIFO queue with constant-time dequeue.

/** Dequeued slots are released in bulk once there are this many. */
const COMPACT_AT = 1_024;

export class Fifo<Item> {
  #items: (Item | undefined)[] = [];
  #head = 0;

  get length(): number {
    return this.#items.length - this.#head;
  }

  /** The head of the queue, or undefined if it is empty. */
  get first(): Item | undefined {
    return this.#items[this.#head];
  }

  push(item: Item): void {
    this.#items.push(item);
  }

  take(): Item | undefined {
    const item = this.#items[this.#head];
    if (this.length > 0) {
      this.#items[this.#head++] = undefined;
      this.#compact();
    }
    return item;
  }

  /** A copy of the items, oldest first. */
  toArray(): Item[] {
    return this.#items.filter((item) => item !== undefined);
  }

  #compact(): void {
    if (this.length === 0 || (this.#head >= COMPACT_AT && 2 * this.#head >= this.#items.length)) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
  }
}
