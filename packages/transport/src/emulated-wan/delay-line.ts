// One connection on one directed link. It gets arrival times from the link model, and preserves message order.
import { createLinkFlow, type LinkFlow, type LinkMessage, type LinkModel } from "@kvorum/wan";
import type { DelayQueue } from "./delay-queue.ts";

export interface SentMessage extends LinkMessage {
  readonly deliver: () => void;
}

export class DelayLine {
  readonly #link: LinkModel;
  readonly #queue: DelayQueue;
  readonly #flow: LinkFlow = createLinkFlow();
  /** The number of this line's messages in the queue. */
  #heldCount = 0;

  constructor({ link, queue }: { readonly link: LinkModel; readonly queue: DelayQueue }) {
    this.#link = link;
    this.#queue = queue;
  }

  /**
   * Delivers a message at its arrival time: synchronously if it is due and none is queued ahead on this line, otherwise
   * in a later loop iteration, and never if the link drops it. Deliveries are in call order.
   */
  pass({ deliver, ...message }: SentMessage): void {
    const transmission = this.#link.transmit(message, this.#flow);
    if (transmission.kind === "dropped") {
      return;
    }
    const { deliverAtMs } = transmission;
    if (this.#heldCount === 0 && this.#queue.isDue(deliverAtMs)) {
      deliver();
      return;
    }
    const isHeld = this.#queue.hold({
      deliverAtMs,
      sizeBytes: message.sizeBytes,
      deliver: () => this.#release(deliver),
    });
    this.#heldCount += isHeld ? 1 : 0;
  }

  #release(deliver: () => void): void {
    this.#heldCount -= 1;
    deliver();
  }
}
