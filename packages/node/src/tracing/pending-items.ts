// Tracks items waiting for an event that may never come: a message can be lost, or an entry skipped by a snapshot.
import { SPANS_WAITING_MAX } from "./limits.ts";

export class PendingItems<Key, Value> {
  readonly #values = new Map<Key, Value>();

  get isEmpty(): boolean {
    return this.#values.size === 0;
  }

  put(key: Key, value: Value): void {
    this.#values.set(key, value);
    if (this.#values.size > SPANS_WAITING_MAX) {
      const [oldest = key] = this.#values.keys();
      this.#values.delete(oldest);
    }
  }

  take(key: Key): Value | undefined {
    const value = this.#values.get(key);
    this.#values.delete(key);
    return value;
  }
}
