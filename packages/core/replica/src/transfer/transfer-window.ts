// The congestion window of one transfer: enough bytes in flight to fill the link, and few enough to keep its queue short, since
// lease renewals and forwarded operations wait in the same queue.
//
// Each acknowledgement measures a rate: the bytes that were in flight with a message, over its round trip. The window is what that
// rate delivers in a target time of about two unloaded round trips. So it more than doubles per round trip until a queue forms, and
// then stays. A sender with little to send measures less than the link can do, so only a late acknowledgement shrinks it.
//
// A transfer usually starts after a fault, while others to the same region start or end. So it does not trust a long round trip at
// first, nor an empty link that it may share with them.
import type { InstantMs } from "@kvorum/base";
import {
  TRANSFER_BURST_BYTES,
  TRANSFER_QUEUE_MS,
  TRANSFER_USUAL_RTT_MS_MAX,
  TRANSFER_WINDOW_BYTES_FIRST,
  TRANSFER_WINDOW_BYTES_MAX,
  TRANSFER_WINDOW_BYTES_MIN,
} from "../limits.ts";

/**
 * A new subscription that may share its link does not use the burst window for this long, in ms. After a fault every learner of a region
 * pulls over the WAN, and by then only the relay does.
 */
const TRANSFER_BURST_DELAY_MS = 3_000;
/** After a doubtful first round trip, the window stays small for this many round trips: a former source sends during the first, and its queue empties during the second. */
const TRANSFER_DOUBTFUL_ROUND_TRIPS = 3;
/** After a link was full, its source does not use the burst window for this long, in ms. */
const CONGESTION_MEMORY_MS = 30_000;

interface InFlight {
  readonly position: number;
  readonly sizeBytes: number;
  readonly sentAtMs: InstantMs;
  /** With this message. */
  readonly inFlightBytes: number;
  /** The transfer could not have kept the queue shorter, so its round trip is the unloaded one. */
  readonly isUnloaded: boolean;
}

export class TransferWindow {
  #sizeBytes = TRANSFER_WINDOW_BYTES_FIRST;
  /** Ascending by position. */
  readonly #inFlight: InFlight[] = [];
  #inFlightBytes = 0;
  #unloadedRttMs = Number.POSITIVE_INFINITY;
  #congestedAtMs = Number.NEGATIVE_INFINITY;
  #startedAtMs = Number.POSITIVE_INFINITY;
  #retriedUpTo = -1;
  #isDrained = false;

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** The oldest message does not count, so that the link is not idle between two that are larger than the window. */
  get isOpen(): boolean {
    return this.#inFlightBytes - (this.#inFlight[0]?.sizeBytes ?? 0) < this.#sizeBytes;
  }

  /** @param position a log index or a chunk number, higher than the earlier ones */
  sent(position: number, sizeBytes: number, now: InstantMs): void {
    // During a backlog, a message that is alone in flight may still wait behind another transfer, such as that of a former source.
    // Taking that delay for the link's own would keep a queue of twice its length.
    const isUnloaded =
      (this.#isDrained && this.#inFlight.length === 0) || this.#sizeBytes === TRANSFER_WINDOW_BYTES_MIN;
    this.#isDrained = false;
    this.#startedAtMs = Math.min(this.#startedAtMs, now);
    this.#inFlightBytes += sizeBytes;
    this.#inFlight.push({ position, sizeBytes, sentAtMs: now, inFlightBytes: this.#inFlightBytes, isUnloaded });
  }

  /** Everything up to this position has arrived. */
  acknowledged(position: number, now: InstantMs): void {
    const count = this.#inFlight.findIndex((message) => message.position > position);
    const arrived = this.#inFlight.splice(0, count === -1 ? this.#inFlight.length : count);
    for (const { sizeBytes } of arrived) {
      this.#inFlightBytes -= sizeBytes;
    }
    const newest = arrived.at(-1);
    if (newest !== undefined && newest.position > this.#retriedUpTo) {
      this.#adapt(newest, now);
    }
  }

  /** Something was lost. What is in flight now is acknowledged after the retry, and does not measure the link. */
  retried(): void {
    this.#retriedUpTo = this.#inFlight.at(-1)?.position ?? this.#retriedUpTo;
  }

  /**
   * The sender has nothing left. Unless the link was full of late, its next burst need not wait for the window to grow.
   * @param mayShareLink whether other transfers may send the same burst over this link; called only while the transfer is new
   */
  drained(now: InstantMs, mayShareLink: () => boolean): void {
    this.#isDrained = true;
    this.#startedAtMs = Math.min(this.#startedAtMs, now);
    const mayGrow = this.#sizeBytes < TRANSFER_BURST_BYTES && now - this.#congestedAtMs > CONGESTION_MEMORY_MS;
    if (mayGrow && (now - this.#startedAtMs >= TRANSFER_BURST_DELAY_MS || !mayShareLink())) {
      this.#sizeBytes = TRANSFER_BURST_BYTES;
    }
  }

  #adapt({ sentAtMs, inFlightBytes, isUnloaded }: InFlight, now: InstantMs): void {
    const rttMs = Math.max(1, now - sentAtMs);
    this.#unloadedRttMs = isUnloaded ? rttMs : Math.min(this.#unloadedRttMs, rttMs);
    const targetMs = 2 * this.#unloadedRttMs + TRANSFER_QUEUE_MS;
    const fittingBytes = (inFlightBytes * targetMs) / rttMs;
    // A larger window would add a queue of its own, and so hide the link's round trip for good.
    const isRttDoubtful =
      this.#unloadedRttMs > TRANSFER_USUAL_RTT_MS_MAX &&
      now - this.#startedAtMs < TRANSFER_DOUBTFUL_ROUND_TRIPS * this.#unloadedRttMs;
    const grownBytes = isRttDoubtful ? this.#sizeBytes : Math.max(this.#sizeBytes, fittingBytes);
    const wantedBytes = rttMs > targetMs ? fittingBytes : grownBytes;
    this.#sizeBytes = Math.min(Math.max(wantedBytes, TRANSFER_WINDOW_BYTES_MIN), TRANSFER_WINDOW_BYTES_MAX);
    if (rttMs > (this.#unloadedRttMs + targetMs) / 2) {
      this.#congestedAtMs = now;
    }
  }
}
