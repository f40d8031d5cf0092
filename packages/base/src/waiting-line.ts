// A line before something that has space for only so much at a time: first come, first served.
import { assert } from "./assert.ts";
import { Fifo } from "./fifo.ts";

interface Waiting {
  readonly size: number;
  readonly begin: () => void;
}

export class WaitingLine {
  readonly #room: number;
  readonly #waiting = new Fifo<Waiting>();
  #taken = 0;
  #isAdmitting = false;

  /** @param room in whatever sizes are in: bytes, records */
  constructor(room: number) {
    this.#room = room;
  }

  /** Those who have not begun. */
  get length(): number {
    return this.#waiting.length;
  }

  /** Has `begin` called once there is space: within this call if there is now. What is larger than the room has it for itself. */
  enter(size: number, begin: () => void): void {
    this.#waiting.push({ size, begin });
    this.#admit();
  }

  /** What began with this size is over. */
  leave(size: number): void {
    this.#taken -= size;
    assert(this.#taken >= 0, `no more leaves than has begun, found ${this.#taken}`);
    this.#admit();
  }

  /** What is over as soon as it begins makes space within this loop, not in a deeper one. */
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
    return this.#taken === 0 || this.#taken + size <= this.#room;
  }
}
