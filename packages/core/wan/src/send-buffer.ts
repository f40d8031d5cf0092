// The sending end of one connection on a link. As in TCP, a full link pushes back and drops nothing: a connection has only so
// many bytes in the link's queue, and the rest waits here. So a bulk transfer cannot starve the other connections.
// The arrival time of a message far back in the queue is not reported yet, because the link may become faster before it leaves.
// A fault ends when it is healed: once it is milder, what it holds in flight arrives no later than a message sent at that moment.
import { QUEUED_BYTES_PER_CONNECTION, SEND_BUFFER_BYTES_MAX } from "./limits.ts";
import { createLinkFlow, type LinkMessage, type LinkModel, type LinkSender, type Transmission } from "./link-model.ts";
import type { LinkQueue } from "./link-queue.ts";

/** A connection may add more this long before its last byte leaves, in ms, so that a fast link never runs dry. */
const QUEUED_AHEAD_MS = 20;
/** A message's arrival time is final this long before it leaves the queue, in ms. A bandwidth limit outlasts its end by at most this. */
const ARRIVAL_FINAL_AHEAD_MS = 100;

export interface SendBufferOptions {
  readonly link: LinkModel;
  readonly callAt: (atMs: number, callback: () => void) => void;
  /** Called when bytes enter the link's queue. */
  readonly onQueued?: (sizeBytes: number) => void;
  /** Once it is true, the waiting messages are dropped. */
  readonly isClosed?: () => boolean;
}

/**
 * Is told a message's fate. It may return a function, which is called when the message arrives: in the order of sending, and
 * before `deliverAtMs` if a fault ends meanwhile.
 */
export type OnTransmitted = (transmission: Transmission) => (() => void) | undefined;

type Arrival = Extract<Transmission, { kind: "arrives" }>;

interface Waiting {
  readonly message: LinkMessage;
  readonly onTransmitted: OnTransmitted;
  /** The queue that counts it as waiting. */
  readonly queue: LinkQueue;
  next: Waiting | null;
}

/** A message in the link's queue whose transmission has not been reported. */
interface Provisional extends Pick<Waiting, "message" | "onTransmitted"> {
  transmission: Transmission;
  readonly finalAtMs: number;
  readonly bytesPerSecond: number;
  /** The arrival time of the message before it. */
  previousDeliverAtMs: number;
}

/** A message that was reported under a fault, and has not arrived. */
interface InFlight {
  arrival: Arrival;
  readonly onArrival: (() => void) | undefined;
}

export class SendBuffer implements LinkSender {
  /** In the order of sending. */
  readonly #inFlight = new Set<InFlight>();
  /** The arrival time of the latest message that was reported without a fault. It is final, so later ones stay behind it. */
  #fixedDeliverAtMs = Number.NEGATIVE_INFINITY;
  readonly #provisional: Provisional[] = [];
  /** Identifies the latest timer for the waiting messages. Earlier ones do nothing. */
  #timer = 0;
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
  send(message: LinkMessage, onTransmitted: OnTransmitted): void {
    this.#options.link.queue.offeredBytes += message.sizeBytes;
    if (this.#first === null && this.#mayTransmit(message.sentAtMs)) {
      this.#transmit(message, onTransmitted);
    } else if (this.#waitingBytes > SEND_BUFFER_BYTES_MAX) {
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

  #transmit(message: LinkMessage, onTransmitted: OnTransmitted, mayReportNow = true): void {
    const { link, callAt, onQueued } = this.#options;
    const previousDeliverAtMs = this.#flow.lastDeliverAtMs;
    const transmission = link.transmit(message, this.#flow);
    let finalAtMs = message.sentAtMs;
    if (transmission.kind === "arrives") {
      this.#queuedBytes = (message.sentAtMs >= this.#drainedAtMs ? 0 : this.#queuedBytes) + message.sizeBytes;
      this.#drainedAtMs = transmission.leftAtMs - QUEUED_AHEAD_MS;
      finalAtMs = Math.max(finalAtMs, transmission.leftAtMs - ARRIVAL_FINAL_AHEAD_MS);
      onQueued?.(message.sizeBytes);
    }
    if (mayReportNow && this.#provisional.length === 0 && finalAtMs === message.sentAtMs) {
      this.#report(transmission, onTransmitted);
      return;
    }
    const { bytesPerSecond } = link;
    this.#provisional.push({ message, onTransmitted, transmission, finalAtMs, bytesPerSecond, previousDeliverAtMs });
    link.senders.add(this);
    callAt(finalAtMs, () => this.#reportFinal(finalAtMs));
  }

  #reportFinal(atMs: number): void {
    for (let [first] = this.#provisional; first !== undefined && first.finalAtMs <= atMs; [first] = this.#provisional) {
      this.#provisional.shift();
      this.#report(first.transmission, first.onTransmitted);
    }
    this.#leaveLinkIfIdle();
  }

  #report(transmission: Transmission, onTransmitted: OnTransmitted): void {
    const { link, callAt } = this.#options;
    const onArrival = onTransmitted(transmission);
    if (transmission.kind === "dropped") {
      return;
    }
    if (link.hasFault) {
      const inFlight = { arrival: transmission, onArrival };
      this.#inFlight.add(inFlight);
      link.senders.add(this);
      this.#scheduleArrival(inFlight);
    } else {
      this.#fixedDeliverAtMs = Math.max(this.#fixedDeliverAtMs, transmission.deliverAtMs);
      if (onArrival !== undefined) {
        callAt(transmission.deliverAtMs, onArrival);
      }
    }
  }

  /** Of a message's timers, only the earliest has an effect. */
  #scheduleArrival(inFlight: InFlight): void {
    this.#options.callAt(inFlight.arrival.deliverAtMs, () => {
      if (this.#inFlight.delete(inFlight)) {
        this.#leaveLinkIfIdle();
        inFlight.onArrival?.();
      }
    });
  }

  #leaveLinkIfIdle(): void {
    if (this.#provisional.length === 0 && this.#inFlight.size === 0) {
      this.#options.link.senders.delete(this);
    }
  }

  advanceArrivals(nowMs: number): void {
    // One draw for all, since the slowest of many would hold back the rest.
    const travelMs = (this.#options.link.drawArrivalAtMs({ sentAtMs: nowMs, sizeBytes: 0 }, nowMs) ?? Infinity) - nowMs;
    let previousAtMs = this.#fixedDeliverAtMs;
    const advanced = (arrival: Arrival): Arrival => {
      const resentAtMs = Math.max(previousAtMs, Math.max(nowMs, arrival.leftAtMs) + travelMs);
      const deliverAtMs = Math.min(arrival.deliverAtMs, resentAtMs);
      previousAtMs = Math.max(previousAtMs, deliverAtMs);
      return { ...arrival, deliverAtMs };
    };
    for (const inFlight of this.#inFlight) {
      const arrival = advanced(inFlight.arrival);
      if (arrival.deliverAtMs < inFlight.arrival.deliverAtMs) {
        inFlight.arrival = arrival;
        this.#scheduleArrival(inFlight);
      }
    }
    for (const provisional of this.#provisional) {
      provisional.previousDeliverAtMs = previousAtMs;
      if (provisional.transmission.kind === "arrives") {
        provisional.transmission = advanced(provisional.transmission);
      }
    }
    this.#flow.lastDeliverAtMs = previousAtMs;
  }

  requeue(nowMs: number): void {
    const messages = this.#provisional.splice(0);
    if (messages[0] === undefined) {
      return;
    }
    this.#flow.lastDeliverAtMs = messages[0].previousDeliverAtMs;
    this.#drainedAtMs = nowMs;
    for (const { message, onTransmitted, transmission, bytesPerSecond } of messages) {
      if (transmission.kind === "arrives") {
        const leftMs = transmission.leftAtMs - nowMs;
        const sizeBytes = leftMs > 0 ? Math.min(message.sizeBytes, Math.ceil((leftMs * bytesPerSecond) / 1e3)) : 0;
        // A callback that ran now could send a message ahead of the remaining ones.
        this.#transmit({ ...message, sentAtMs: nowMs, sizeBytes }, onTransmitted, false);
      } else {
        onTransmitted(transmission);
      }
    }
    this.#drainedAtMs = Math.max(nowMs, this.#drainedAtMs);
    if (this.#first !== null) {
      this.#resumeWhenDrained();
    }
  }

  /** Transmits as of the timer's due time, so that a late timer does not leave the link idle. */
  #resumeWhenDrained(): void {
    const atMs = this.#drainedAtMs;
    const timer = ++this.#timer;
    this.#options.callAt(atMs, () => {
      if (timer !== this.#timer) {
        return;
      }
      const isClosed = this.#options.isClosed?.() ?? false;
      for (
        let waiting = this.#first;
        waiting !== null && (isClosed || this.#mayTransmit(atMs));
        waiting = this.#first
      ) {
        const sentAtMs = Math.max(atMs, waiting.message.sentAtMs);
        this.#count(waiting, -waiting.message.sizeBytes);
        // Before it leaves the list, so that whatever the callback sends goes behind the rest.
        if (isClosed) {
          waiting.onTransmitted({ kind: "dropped", reason: "closed" });
        } else {
          this.#transmit({ ...waiting.message, sentAtMs }, waiting.onTransmitted);
        }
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
