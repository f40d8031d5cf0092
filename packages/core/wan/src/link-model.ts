// Models one directed link: when, if ever, a message sent now arrives.
//
// A message queues for finite bandwidth, then takes the one-way delay: half the RTT, with log-normal jitter and
// rare spikes of 10-20 ms. Packet loss adds retransmission delay, as in TCP, so a flow is never reordered or
// duplicated. A cut link drops everything. Connections send through a SendBuffer, which keeps the queue short.
// Loss also limits throughput, by the Mathis formula. Not modelled: slow start.
import { broken, type Prng } from "@kvorum/base";
import { BANDWIDTH_BYTES_PER_SECOND_MIN, RETRANSMISSIONS_MAX } from "./limits.ts";
import { LinkQueue } from "./link-queue.ts";

/** `tcp`: a sender slows down on loss, as with Reno or CUBIC. `retransmit`: it only resends, about as with BBR. */
export type LossModel = "tcp" | "retransmit";

/** The current conditions of a directed link. */
export interface LinkConditions {
  /** Median delay of a small message, ms. */
  readonly oneWayMs: number;
  /** Standard deviation of the delay without spikes, in ms. A link without delay has none. */
  readonly jitterMs: number;
  /** The sender's processing time on top of the link delay, in ms, without jitter. */
  readonly serviceTimeMs: number;
  /** Probability that the link is 10-20 ms slower during one jitter interval. */
  readonly spikeProbability: number;
  /** Share of packets lost, 0..100. */
  readonly lossPercent: number;
  /** Default: tcp. */
  readonly lossModel?: LossModel | undefined;
  /** Infinity: messages take no time to send. */
  readonly bandwidthBytesPerSecond: number;
  /** The links that name the same queue share the bandwidth. Null: this link has it to itself. */
  readonly sharedQueue: string | null;
  readonly partitioned: boolean;
}

export interface LinkMessage {
  readonly sentAtMs: number;
  readonly sizeBytes: number;
  /** For a response: the processing time so far, in ms, which counts toward the service time. Default: 0. */
  readonly workedMs?: number | undefined;
}

export type Transmission =
  /** `leftAtMs`: when its last byte has left the link's queue. */
  | { readonly kind: "arrives"; readonly deliverAtMs: number; readonly leftAtMs: number }
  | { readonly kind: "dropped"; readonly reason: "partition" | "loss" | "buffer_full" | "closed" };

/** The totals of a directed link, and its state. */
export interface LinkLoad {
  readonly bytes: number;
  /** Time that its bandwidth was in use, also by links that share it. The increase per ms is the utilization. */
  readonly busyMs: number;
  /** Bytes that senders hold back because the bandwidth is used up. */
  readonly waitingBytes: number;
  /** 0: unlimited. */
  readonly bandwidthBytesPerSecond: number;
}

export interface LinkModelOptions {
  readonly conditions: LinkConditions;
  readonly prng: Prng;
  /** The queue of a name. Without it, no bandwidth is shared. */
  readonly sharedQueueOf?: (name: string) => LinkQueue;
}

/** A connection whose messages a change of the link may speed up. */
export interface LinkSender {
  /** The link's delay or loss has decreased. */
  advanceArrivals(nowMs: number): void;
  /** The link has cleared its queue, so the unsent bytes must be sent again. */
  requeue(nowMs: number): void;
}

/** Keeps the messages of one connection on a link in FIFO order. */
export interface LinkFlow {
  /** Instant at which the last message of this flow arrives. */
  lastDeliverAtMs: number;
}

/**
 * Jitter is correlated in time, so it is sampled once per interval: this many standard deviations, and at least this many ms.
 * With more samples, a busy FIFO link would show the maximum of many, and its median would rise with load.
 */
const JITTER_INTERVAL_DEVIATIONS = 5;
const JITTER_INTERVAL_MS_MIN = 10;

/** Shape of the log-normal jitter: one sample in a hundred exceeds 6.4 times the median. */
const BODY_SHAPE = 0.8;
/** Standard deviation of a log-normal distribution with this shape and a median of 1. */
const BODY_DEVIATION = Math.exp(BODY_SHAPE ** 2 / 2) * Math.sqrt(Math.exp(BODY_SHAPE ** 2) - 1);
/** The largest ping spread in Skyplane's measurements is 18.5 ms. */
const SPIKE_MS_MIN = 10;
const SPIKE_MS_MAX = 20;
/** Payload of an Ethernet-sized TCP segment. */
const PACKET_BYTES = 1_460;
/** Linux's lower bound of the retransmission timeout (tcp_rto_min). */
const RETRANSMISSION_MS_MIN = 200;

/** A sender's average window is this over the root of the loss rate, in packets (Mathis et al., 1997). */
const MATHIS_FACTOR = Math.sqrt(3 / 2);

/** A flow on which nothing has been sent. */
export function createLinkFlow(): LinkFlow {
  return { lastDeliverAtMs: Number.NEGATIVE_INFINITY };
}

/** One directed link. Its results depend only on its random stream, its conditions and the calls so far. */
export class LinkModel {
  /** The connections with messages in the queue, or in flight under a fault. */
  readonly senders = new Set<LinkSender>();
  /** Whether a fault has changed the conditions. Only then do connections pay for tracking their messages in flight. */
  hasFault = false;
  #conditions: LinkConditions;
  #delayRandom: Prng;
  #lossRandom: Prng;
  readonly #sharedQueueOf: LinkModelOptions["sharedQueueOf"];
  readonly #ownQueue = new LinkQueue();
  /** The queue of the link's bottleneck. */
  #queue: LinkQueue = this.#ownQueue;
  /** Set while loss allows less than the bandwidth. It is then the bottleneck, and messages pass both queues. */
  #lossLimit: { readonly bytesPerSecond: number; readonly bandwidthQueue: LinkQueue } | null = null;
  readonly #lossQueue = new LinkQueue();
  /** Makes the busy time continuous when the link changes to another queue. */
  #busyOffsetMs = 0;
  /** Total bytes accepted so far, including those still queued. */
  #acceptedBytes = 0;
  /** The messages that were still in the queue at the latest call, oldest first. */
  readonly #queued: { readonly sizeBytes: number; readonly sendingMs: number; readonly leftAtMs: number }[] = [];
  #jitterIntervalEndsAtMs = Number.NEGATIVE_INFINITY;
  /** The standard normal sample and the spike of the current jitter interval. */
  #bodyNormal = 0;
  #spikeMs = 0;

  constructor(options: LinkModelOptions) {
    this.#conditions = options.conditions;
    this.#sharedQueueOf = options.sharedQueueOf;
    this.#delayRandom = options.prng.stream("weather");
    this.#lossRandom = options.prng.stream("losses");
    this.change(options.conditions);
  }

  get conditions(): LinkConditions {
    return this.#conditions;
  }

  get queue(): LinkQueue {
    return this.#queue;
  }

  /** The rate of the bottleneck. */
  get bytesPerSecond(): number {
    return this.#lossLimit?.bytesPerSecond ?? this.#conditions.bandwidthBytesPerSecond;
  }

  load(nowMs: number): LinkLoad {
    const bandwidthBytesPerSecond = this.bytesPerSecond;
    const unsentBytes = this.#queued.reduce(
      (sum, { sizeBytes, sendingMs, leftAtMs }) =>
        sum + sizeBytes * Math.min(1, Math.max(0, leftAtMs - nowMs) / sendingMs),
      0,
    );
    return {
      bytes: Math.round(this.#acceptedBytes - unsentBytes),
      busyMs: Math.max(0, this.#busyOffsetMs + this.#queue.busyMs(nowMs)),
      waitingBytes: this.#queue.waitingBytes,
      bandwidthBytesPerSecond: Number.isFinite(bandwidthBytesPerSecond) ? bandwidthBytesPerSecond : 0,
    };
  }

  /** Empties the queue if these conditions would send it faster, so that a limit does not outlast its end. @returns whether it did */
  clearIfFaster(next: LinkConditions, nowMs: number): boolean {
    if (Math.min(next.bandwidthBytesPerSecond, lossLimitedBytesPerSecond(next)) <= this.bytesPerSecond) {
      return false;
    }
    this.#acceptedBytes = this.load(nowMs).bytes;
    this.#queued.length = 0;
    this.#queue.clear(nowMs);
    return true;
  }

  /** Sets the conditions for later messages. Those in flight are up to their `senders`. */
  change(conditions: LinkConditions): void {
    const { sharedQueue } = conditions;
    const bandwidthQueue = (sharedQueue === null ? undefined : this.#sharedQueueOf?.(sharedQueue)) ?? this.#ownQueue;
    const bytesPerSecond = lossLimitedBytesPerSecond(conditions);
    this.#lossLimit = bytesPerSecond < conditions.bandwidthBytesPerSecond ? { bytesPerSecond, bandwidthQueue } : null;
    const queue = this.#lossLimit === null ? bandwidthQueue : this.#lossQueue;
    this.#busyOffsetMs += this.#queue.busyMs(Number.MAX_VALUE) - queue.busyMs(Number.MAX_VALUE);
    this.#queue = queue;
    this.#conditions = conditions;
  }

  /** Restarts the random stream. */
  reseed(prng: Prng): void {
    this.#delayRandom = prng.stream("weather");
    this.#lossRandom = prng.stream("losses");
    this.#jitterIntervalEndsAtMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Sends a message. Calls are in send order, except for reordering by the sockets between two processes. Messages of
   * one flow arrive in call order.
   */
  transmit(message: LinkMessage, flow: LinkFlow): Transmission {
    if (!(Number.isFinite(message.sentAtMs) && message.sizeBytes >= 0)) {
      broken(
        `a message is sent at a finite instant with a size ≥ 0, found ${message.sentAtMs} and ${message.sizeBytes}`,
      );
    }
    if (this.#conditions.partitioned) {
      return { kind: "dropped", reason: "partition" };
    }
    const leftAtMs = this.#enqueue(message);
    const arrivesAtMs = this.drawArrivalAtMs(message, leftAtMs);
    if (arrivesAtMs === null) {
      return { kind: "dropped", reason: "loss" };
    }
    flow.lastDeliverAtMs = Math.max(arrivesAtMs, flow.lastDeliverAtMs);
    return { kind: "arrives", deliverAtMs: flow.lastDeliverAtMs, leftAtMs };
  }

  /** When a message that leaves the queue at `leftAtMs` arrives, regardless of its flow; null if it is lost. */
  drawArrivalAtMs(message: LinkMessage, leftAtMs: number): number | null {
    const retransmissionMs = this.#drawRetransmissionMs(message.sizeBytes);
    if (retransmissionMs === null) {
      return null;
    }
    const travelledAtMs = leftAtMs + this.#drawDelayMs(message.sentAtMs) + retransmissionMs;
    return travelledAtMs + Math.max(0, this.#conditions.serviceTimeMs - (message.workedMs ?? 0));
  }

  /** @returns when the message has left the queue */
  #enqueue({ sentAtMs, sizeBytes }: LinkMessage): number {
    const { bandwidthBytesPerSecond, oneWayMs } = this.#conditions;
    const sendingMs = (sizeBytes / bandwidthBytesPerSecond) * 1e3;
    const limit = this.#lossLimit;
    const leftAtMs =
      limit === null
        ? this.#queue.enqueue(sentAtMs, sendingMs)
        : Math.max(
            limit.bandwidthQueue.enqueue(sentAtMs, sendingMs),
            // What the window holds, a round trip's worth, leaves at once.
            this.#queue.enqueue(sentAtMs, (sizeBytes / limit.bytesPerSecond) * 1e3) - 2 * oneWayMs,
          );
    this.#acceptedBytes += sizeBytes;
    if (sendingMs > 0) {
      this.#queued.push({ sizeBytes, sendingMs, leftAtMs });
    }
    // After the push: V8 frees the storage of an array that becomes empty.
    while ((this.#queued[0]?.leftAtMs ?? Number.POSITIVE_INFINITY) <= sentAtMs) {
      this.#queued.shift();
    }
    return leftAtMs;
  }

  #drawDelayMs(sentAtMs: number): number {
    const { jitterMs, spikeProbability } = this.#conditions;
    if (sentAtMs >= this.#jitterIntervalEndsAtMs) {
      const intervalMs = Math.max(JITTER_INTERVAL_MS_MIN, JITTER_INTERVAL_DEVIATIONS * jitterMs);
      this.#jitterIntervalEndsAtMs = (Math.floor(sentAtMs / intervalMs) + 1) * intervalMs;
      this.#bodyNormal = this.#delayRandom.normal();
      const spikes = this.#delayRandom.float() < spikeProbability;
      this.#spikeMs = spikes ? SPIKE_MS_MIN + this.#delayRandom.float() * (SPIKE_MS_MAX - SPIKE_MS_MIN) : 0;
    }
    return jitteredDelayMs(this.#conditions, this.#bodyNormal) + this.#spikeMs;
  }

  /**
   * Retransmission delay; null if the connection would have timed out. A lone message is retransmitted after two round
   * trips (tail loss probe, RFC 8985 §7.2) or the retransmission timeout, doubling on each retry. A long message loses
   * and recovers its packets concurrently.
   */
  #drawRetransmissionMs(sizeBytes: number): number | null {
    const { lossPercent, oneWayMs } = this.#conditions;
    if (lossPercent === 0) {
      return 0;
    }
    const packets = Math.max(1, Math.ceil(sizeBytes / PACKET_BYTES));
    let lostProbability = 1 - (1 - lossPercent / 100) ** packets;
    let waitMs = Math.max(RETRANSMISSION_MS_MIN, 4 * oneWayMs);
    let lostMs = 0;
    for (let attempt = 0; this.#lossRandom.float() < lostProbability; attempt++) {
      if (attempt === RETRANSMISSIONS_MAX) {
        return null;
      }
      lostMs += waitMs;
      waitMs *= 2;
      lostProbability = lossPercent / 100;
    }
    return lostMs;
  }
}

/**
 * A shifted log-normal delay with the median `oneWayMs` and the standard deviation `jitterMs`. Where the usual shape would need
 * negative delays, the distribution starts at 0 and has a longer tail.
 */
function jitteredDelayMs({ oneWayMs, jitterMs }: LinkConditions, normal: number): number {
  const bodyMedianMs = jitterMs / BODY_DEVIATION;
  if (bodyMedianMs <= oneWayMs) {
    return oneWayMs - bodyMedianMs + bodyMedianMs * Math.exp(BODY_SHAPE * normal);
  }
  // Solves (jitter / median)² = x (x - 1) for x = exp(shape²).
  const shape = Math.sqrt(Math.log(0.5 + Math.hypot(0.5, jitterMs / oneWayMs)));
  return Number.isFinite(shape) ? oneWayMs * Math.exp(shape * normal) : oneWayMs;
}

function lossLimitedBytesPerSecond({ lossPercent, lossModel = "tcp", oneWayMs }: LinkConditions): number {
  if (lossModel !== "tcp" || lossPercent === 0 || oneWayMs === 0) {
    return Number.POSITIVE_INFINITY;
  }
  const windowBytes = (PACKET_BYTES * MATHIS_FACTOR) / Math.sqrt(lossPercent / 100);
  return Math.max(BANDWIDTH_BYTES_PER_SECOND_MIN, Math.round(windowBytes / ((2 * oneWayMs) / 1e3)));
}
