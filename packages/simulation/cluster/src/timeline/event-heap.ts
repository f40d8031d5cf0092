// Scheduled events in a binary heap ordered by (time, scheduling order), so that idle time costs nothing.

export interface ScheduledEvent {
  readonly atMs: number;
  /** Breaks ties: events with the same time run in scheduling order. */
  readonly sequence: number;
  /** The length of the causal chain that led to this event at about the same instant. */
  readonly generation: number;
  /** Null once the event was cancelled; it then stays in the heap until its time. */
  callback: (() => void) | null;
}

export class EventHeap {
  readonly #events: ScheduledEvent[] = [];
  /** An event before all of the heap. Many events are due at once, and so never enter the heap. */
  #front: ScheduledEvent | undefined;

  get size(): number {
    return this.#events.length + (this.#front === undefined ? 0 : 1);
  }

  get next(): ScheduledEvent | undefined {
    return this.#front ?? this.#events[0];
  }

  push(event: ScheduledEvent): void {
    const { next } = this;
    if (next !== undefined && isBefore(next, event)) {
      this.#insert(event);
      return;
    }
    if (this.#front !== undefined) {
      this.#insert(this.#front);
    }
    this.#front = event;
  }

  #insert(event: ScheduledEvent): void {
    const events = this.#events;
    let index = events.push(event) - 1;
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = events[parentIndex];
      if (parent === undefined || isBefore(parent, event)) {
        break;
      }
      events[index] = parent;
      index = parentIndex;
    }
    events[index] = event;
  }

  /** Removes and returns the earliest event; undefined if the heap is empty. */
  pop(): ScheduledEvent | undefined {
    const front = this.#front;
    if (front !== undefined) {
      this.#front = undefined;
      return front;
    }
    const earliest = this.#events[0];
    const last = this.#events.pop();
    if (last !== undefined && last !== earliest) {
      this.#sink(last);
    }
    return earliest;
  }

  /** Puts `event` at the root and sifts it down. */
  #sink(event: ScheduledEvent): void {
    const events = this.#events;
    let index = 0;
    for (;;) {
      let childIndex = 2 * index + 1;
      let child = events[childIndex];
      const right = events[childIndex + 1];
      if (child !== undefined && right !== undefined && isBefore(right, child)) {
        child = right;
        childIndex += 1;
      }
      if (child === undefined || isBefore(event, child)) {
        break;
      }
      events[index] = child;
      index = childIndex;
    }
    events[index] = event;
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.sequence < b.sequence);
}
