// A weighted FIFO semaphore.
import { assert } from "./assert.ts";
import { Fifo } from "./fifo.ts";

interface Waiting {
  readonly size: number;
  readonly begin: () => void;
}

export class WeightedSemaphore {
  readonly #capacity: number;
  readonly #waiting = new Fifo<Waiting>();
  #taken = 0;
  #isAdmitting = false;

  /** @param capacity in the same unit as the sizes: bytes, records */
  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** The number of waiters. */
  get length(): number {
    return this.#waiting.length;
  }

  /**
   * Calls `begin` once there is capacity, synchronously if there is already. An item larger than the capacity runs
   * alone.
   */
  enter(size: number, begin: () => void): void {
    this.#waiting.push({ size, begin });
    this.#admit();
  }

  /** Releases the capacity acquired with this size. */
  leave(size: number): void {
    this.#taken -= size;
    assert(this.#taken >= 0, `no more leaves than has begun, found ${this.#taken}`);
    this.#admit();
  }

  /** Items that finish synchronously free their capacity within this loop, without recursion. */
  #admit(): void {
    if (this.#isAdmitting) {
      return;
    }
    this.#isAdmitting = true;
    for (let next = this.#waiting.first; next !== undefined && this.#fits(next); next = this.#waiting.first) {
      this.#waiting.take();
      this.#taken += next.size;
      next.begin();
    }
    this.#isAdmitting = false;
  }

  #fits({ size }: Waiting): boolean {
    return this.#taken === 0 || this.#taken + size <= this.#capacity;
  }
}
