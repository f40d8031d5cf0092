// The sending end of one connection on a link. As in TCP, a full link pushes back and drops nothing: a connection has only so
// many bytes in the link's queue, and the rest waits here. So a bulk transfer cannot starve the other connections.
import { QUEUED_AHEAD_MS, QUEUED_BYTES_PER_CONNECTION, SEND_BUFFER_BYTES_MAX } from "./limits.ts";
import { createLinkFlow, type LinkMessage, type LinkModel, type Transmission } from "./link-model.ts";
import type { LinkQueue } from "./link-queue.ts";

export interface SendBufferOptions {
  readonly link: LinkModel;
  readonly callAt: (atMs: number, callback: () => void) => void;
  /** Once it is true, the waiting messages are dropped. */
  readonly isClosed?: () => boolean;
  /** Multiplies its capacity, where one message stands for many. Default: 1. */
  readonly scale?: number;
}

interface Waiting {
  readonly message: LinkMessage;
  readonly onTransmitted: (transmission: Transmission) => void;
  /** The queue that counts it as waiting. */
  readonly queue: LinkQueue;
  next: Waiting | null;
}

export class SendBuffer {
  readonly #options: SendBufferOptions;
  readonly #flow = createLinkFlow();
  /** Invariant: a timer is set while there is one. */
  #first: Waiting | null = null;
  #last: Waiting | null = null;
  #waitingBytes = 0;
  /** Given to the link since this connection last had next to nothing in its queue. */
  #queuedBytes = 0;
  /** From when on that is so again. */
  #drainedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: SendBufferOptions) {
    this.#options = options;
  }

  /** `onTransmitted` is called once, in the order of sending: at once, unless the link is full. */
  send(message: LinkMessage, onTransmitted: Waiting["onTransmitted"]): void {
    if (this.#first === null && this.#mayTransmit(message.sentAtMs)) {
      onTransmitted(this.#transmit(message));
    } else if (this.#waitingBytes > SEND_BUFFER_BYTES_MAX * (this.#options.scale ?? 1)) {
      onTransmitted({ kind: "dropped", reason: "buffer_full" });
    } else {
      const waiting = { message, onTransmitted, queue: this.#options.link.queue, next: null };
      this.#count(waiting, message.sizeBytes);
      if (this.#last === null) {
        this.#first = waiting;
        this.#resumeWhenDrained();
      } else {
        this.#last.next = waiting;
      }
      this.#last = waiting;
    }
  }

  #mayTransmit(atMs: number): boolean {
    return atMs >= this.#drainedAtMs || this.#queuedBytes < QUEUED_BYTES_PER_CONNECTION;
  }

  #transmit(message: LinkMessage): Transmission {
    const transmission = this.#options.link.transmit(message, this.#flow);
    if (transmission.kind === "arrives") {
      this.#queuedBytes = (message.sentAtMs >= this.#drainedAtMs ? 0 : this.#queuedBytes) + message.sizeBytes;
      this.#drainedAtMs = transmission.leftAtMs - QUEUED_AHEAD_MS;
    }
    return transmission;
  }

  /** Transmits as of the timer's due time, so that a late timer does not leave the link idle. */
  #resumeWhenDrained(): void {
    const atMs = this.#drainedAtMs;
    this.#options.callAt(atMs, () => {
      const isClosed = this.#options.isClosed?.() ?? false;
      for (
        let waiting = this.#first;
        waiting !== null && (isClosed || this.#mayTransmit(atMs));
        waiting = this.#first
      ) {
        const sentAtMs = Math.max(atMs, waiting.message.sentAtMs);
        const transmission: Transmission = isClosed
          ? { kind: "dropped", reason: "closed" }
          : this.#transmit({ ...waiting.message, sentAtMs });
        this.#count(waiting, -waiting.message.sizeBytes);
        // Before it leaves the list, so that whatever the callback sends goes behind the rest.
        waiting.onTransmitted(transmission);
        this.#first = waiting.next;
      }
      if (this.#first === null) {
        this.#last = null;
      } else {
        this.#resumeWhenDrained();
      }
    });
  }

  #count({ queue }: Waiting, bytes: number): void {
    this.#waitingBytes += bytes;
    queue.waitingBytes += bytes;
  }
}
