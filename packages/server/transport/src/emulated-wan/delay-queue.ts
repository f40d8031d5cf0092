// A node's queue of delayed messages. All links share it and its single alarm.
import { countBefore } from "@kvorum/base";
import { type AlarmTimers, createAlarm, EARLY_MS_MAX } from "./alarm.ts";
import { DELIVERIES_PER_ITERATION_MAX, HELD_BYTES_MAX, HELD_MESSAGE_OVERHEAD_BYTES } from "./limits.ts";

export interface HeldMessage {
  readonly deliverAtMs: number;
  readonly deliver: () => void;
}

export class DelayQueue {
  readonly #timers: AlarmTimers;
  readonly #alarm: ReturnType<typeof createAlarm>;
  /** Invariant: ascending by deliverAtMs, with ties in insertion order. */
  readonly #held: HeldMessage[] = [];
  #heldBytes = 0;

  constructor(timers: AlarmTimers) {
    this.#timers = timers;
    this.#alarm = createAlarm({ timers, ring: () => this.#deliverDue() });
  }

  /** Whether a message due at this instant counts as having arrived. */
  isDue(deliverAtMs: number): boolean {
    return deliverAtMs - this.#timers.now() <= EARLY_MS_MAX;
  }

  /** Counts a message against the node's memory limit, until `release`. @returns false if it does not fit */
  reserve(sizeBytes: number): boolean {
    const fits = this.#heldBytes + sizeBytes + HELD_MESSAGE_OVERHEAD_BYTES <= HELD_BYTES_MAX;
    this.#heldBytes += fits ? sizeBytes + HELD_MESSAGE_OVERHEAD_BYTES : 0;
    return fits;
  }

  release(sizeBytes: number): void {
    this.#heldBytes -= sizeBytes + HELD_MESSAGE_OVERHEAD_BYTES;
  }

  /**
   * Queues a message for delivery in a later loop iteration, once it is due. Messages are ordered by due time, then by
   * call order.
   */
  hold(message: HeldMessage): void {
    const position = this.#positionAfter(message.deliverAtMs);
    this.#held.splice(position, 0, message);
    if (position === 0) {
      this.#alarm.set(message.deliverAtMs);
    }
  }

  /** Drops all queued messages. */
  clear(): void {
    this.#alarm.clear();
    this.#held.length = 0;
    this.#heldBytes = 0;
  }

  #deliverDue(): void {
    const firstEarly = this.#held.findIndex(({ deliverAtMs }) => !this.isDue(deliverAtMs));
    const dueCount = firstEarly === -1 ? this.#held.length : firstEarly;
    const due = this.#held.splice(0, Math.min(dueCount, DELIVERIES_PER_ITERATION_MAX));
    const [next] = this.#held;
    if (next !== undefined) {
      this.#alarm.set(next.deliverAtMs);
    }
    for (const message of due) {
      message.deliver();
    }
  }

  /**
   * The position after all messages due by this time. Usually near the end: link delays differ, but time is monotonic.
   */
  #positionAfter(deliverAtMs: number): number {
    return countBefore(this.#held, (message) => message.deliverAtMs <= deliverAtMs);
  }
}
