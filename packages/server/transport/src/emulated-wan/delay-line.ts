// One connection on one directed link. It gets arrival times from the link model, and preserves message order.
import { type LinkMessage, type LinkModel, SendBuffer } from "@kvorum/wan";
import type { DelayQueue } from "./delay-queue.ts";

export interface SentMessage extends LinkMessage {
  readonly deliver: () => void;
}

export interface DelayLineOptions {
  readonly link: LinkModel;
  readonly queue: DelayQueue;
  /** Called for each message that the link has accepted. */
  readonly onTransmitted: (link: LinkModel, sizeBytes: number) => void;
}

export class DelayLine {
  readonly #options: DelayLineOptions;
  readonly #buffer: SendBuffer;
  /** The number of this line's messages in the queue. */
  #heldCount = 0;

  constructor(options: DelayLineOptions) {
    const { link, queue, onTransmitted } = options;
    this.#options = options;
    this.#buffer = new SendBuffer({
      link,
      onQueued: (sizeBytes) => onTransmitted(link, sizeBytes),
      callAt: (deliverAtMs, deliver) => queue.hold({ deliverAtMs, deliver }),
    });
  }

  /**
   * Delivers a message at its arrival time: synchronously if it is due and none is queued ahead on this line, otherwise
   * in a later loop iteration, and never if the link drops it or this node holds too much. Deliveries are in call order.
   */
  pass(message: SentMessage): void {
    const { queue } = this.#options;
    const { sizeBytes, deliver } = message;
    if (!queue.reserve(sizeBytes)) {
      return;
    }
    this.#buffer.send(message, (transmission) => {
      if (transmission.kind === "dropped") {
        queue.release(sizeBytes);
        return undefined;
      }
      const arrive = (): void => {
        this.#heldCount -= 1;
        queue.release(sizeBytes);
        deliver();
      };
      this.#heldCount += 1;
      if (this.#heldCount > 1 || !queue.isDue(transmission.deliverAtMs)) {
        return arrive;
      }
      arrive();
      return undefined;
    });
  }
}
