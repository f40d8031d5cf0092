// The client end of a session: packs operations into frames, and dispatches outcomes.
//
// Directly at a node, a session is one Session call, which keeps its operations in order. A proxy treats a call as one request, and cuts
// it when it is too large or too old. So through a proxy, a call is replaced before it reaches those limits. The old one is
// half-closed, and the node ends it after its last outcome.
//
// Watches and queue steps then have a call of their own. A long poll would otherwise hold each replaced call open, until the proxy's limit
// of concurrent streams is reached. And the node renews a blocked listener's leases only while the call that delivered them is open.
//
// A handler may block this thread at once, so messages are passed on only when their receipt is in the kernel. That costs no round trip.
// But if the thread was blocked meanwhile, the node may have withdrawn them, and they wait for its answer.
import { KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import type { SessionEvents, SessionStream } from "../connections.ts";
import { deferSessionFrame, type PackedFrame, sessionFrameCodec } from "../frame-codec.ts";
import {
  PROXIED_CALL_AGE_MS_MAX,
  PROXIED_CALL_BYTES_MAX,
  PROXIED_FRAME_BYTES,
  SESSION_FRAME_BYTES,
} from "../limits.ts";
import { type OperationItem, packSessionFrames } from "../operation-codec.ts";
import { decodeOutcomes, type OutcomeItem } from "../outcome-codec.ts";
import { type CallFailure, callError } from "./call-error.ts";
import type { Call } from "./http2-connection.ts";
import type { KvChannel } from "./kv-channel.ts";
import { PREFIX_BYTES } from "./message-framing.ts";

interface SessionCall {
  readonly call: Call;
  readonly openedAtMs: number;
  isHalfClosed: boolean;
  /** These two are tracked only through a proxy. */
  sentBytes: number;
  unanswered: number;
  /** The outcomes of takes whose receipts are in flight, by request id. */
  readonly offers: Map<number, OutcomeItem>;
}

const NOTHING = new Uint8Array(0);

export class SessionCalls implements SessionStream {
  readonly #channel: KvChannel;
  readonly #events: SessionEvents;
  readonly #history: string | undefined;
  readonly #nowMs: () => number;
  readonly #open = new Set<SessionCall>();
  /** The only call, unless there is a proxy. */
  readonly #direct: SessionCall | null;
  /** The calls that take new operations through a proxy. */
  readonly #current: { requests?: SessionCall; polls?: SessionCall } = {};
  /**
   * Replaced calls for polls. One stays open while it may deliver a message, and then for one more replacement, by when the listener has
   * renewed the lease on a newer call.
   */
  #replacedPolls: Partial<Record<"waiting" | "answered", readonly SessionCall[]>> = {};
  #hasEnded = false;

  constructor(
    channel: KvChannel,
    events: SessionEvents,
    history: string | undefined,
    nowMs: () => number = realTime.nowMs,
  ) {
    this.#nowMs = nowMs;
    this.#channel = channel;
    this.#events = events;
    this.#history = history;
    this.#direct = channel.isProxied ? null : this.#openCall();
  }

  send(items: readonly OperationItem[]): void {
    if (this.#hasEnded) {
      return;
    }
    if (this.#direct !== null) {
      for (const frame of packSessionFrames(items, SESSION_FRAME_BYTES)) {
        this.#direct.call.write(deferSessionFrame(frame));
      }
      return;
    }
    for (const [use, alike] of Map.groupBy(items, useOf)) {
      for (const frame of packSessionFrames(alike, PROXIED_FRAME_BYTES)) {
        const message = deferSessionFrame(frame);
        const target = this.#callWithSpace(use, PREFIX_BYTES + message.length);
        target.sentBytes += PREFIX_BYTES + message.length;
        target.unanswered += frame.operationCount;
        target.call.write(message);
      }
    }
  }

  close(): void {
    this.#end(null);
  }

  #callWithSpace(use: "requests" | "polls", sizeBytes: number): SessionCall {
    const current = this.#current[use];
    if (
      current !== undefined &&
      this.#open.has(current) &&
      current.sentBytes + sizeBytes <= PROXIED_CALL_BYTES_MAX &&
      this.#nowMs() - current.openedAtMs < PROXIED_CALL_AGE_MS_MAX
    ) {
      return current;
    }
    const replaced = current === undefined ? [] : [current];
    const { waiting = [], answered = [] } = this.#replacedPolls;
    for (const retired of (use === "polls" ? answered : replaced).filter((call) => this.#open.has(call))) {
      retired.isHalfClosed = true;
      retired.call.end();
    }
    if (use === "polls") {
      this.#replacedPolls = Object.groupBy([...waiting, ...replaced], ({ unanswered }) =>
        unanswered > 0 ? "waiting" : "answered",
      );
    }
    this.#current[use] = this.#openCall();
    return this.#current[use];
  }

  #openCall(): SessionCall {
    const events = {
      onMessage: (message: Buffer) => this.#receive(opened, message),
      onEnd: (failure: CallFailure | null) => this.#onCallEnd(opened, failure),
    };
    const call = this.#channel.call("Session", events, this.#history);
    const opened: SessionCall = {
      call,
      isHalfClosed: false,
      sentBytes: 0,
      openedAtMs: this.#nowMs(),
      unanswered: 0,
      offers: new Map(),
    };
    this.#open.add(opened);
    return opened;
  }

  #receive(from: SessionCall, message: Buffer): void {
    const decoded = decode(message);
    if (decoded instanceof KvorumError) {
      this.#end(decoded);
      return;
    }
    const { frame, outcomes } = decoded;
    if (frame.receipt !== undefined) {
      this.#settleOffer(from, frame.receipt, frame.withdrawn !== true);
    } else if (frame.wantsReceipts === true && !from.isHalfClosed) {
      for (const item of outcomes.filter(hasMessages)) {
        this.#sendReceipt(from, item);
      }
      this.#passOn(
        from,
        outcomes.filter((item) => !hasMessages(item)),
      );
    } else if (frame.packed.length > 0) {
      this.#passOn(from, outcomes);
    } else if (!from.isHalfClosed) {
      from.call.write(message);
    }
  }

  #passOn(from: SessionCall, outcomes: readonly OutcomeItem[]): void {
    from.unanswered -= outcomes.length;
    this.#events.onOutcomes(outcomes);
  }

  #sendReceipt(from: SessionCall, item: OutcomeItem): void {
    const { requestId } = item;
    from.offers.set(requestId, item);
    from.call.write(deferSessionFrame({ packed: NOTHING, receipt: requestId }), () => {
      if (!this.#events.wasBlockedSince?.(requestId)) {
        this.#settleOffer(from, requestId, true);
      }
    });
  }

  #settleOffer(from: SessionCall, requestId: number, isTaken: boolean): void {
    const item = from.offers.get(requestId);
    if (item !== undefined && !this.#hasEnded) {
      from.offers.delete(requestId);
      this.#passOn(from, [isTaken ? item : { requestId, outcome: { kind: "queue", deliveries: [] } }]);
    }
  }

  /** Through a proxy, the end of a call that owes no outcome is routine, and says nothing about the node. */
  #onCallEnd(ended: SessionCall, failure: CallFailure | null): void {
    this.#open.delete(ended);
    for (const requestId of ended.offers.keys()) {
      this.#settleOffer(ended, requestId, !this.#events.wasBlockedSince?.(requestId));
    }
    if (ended !== this.#direct && ended.unanswered === 0) {
      return;
    }
    const error = failure === null ? null : callError(failure, `session at ${this.#channel.address}`);
    // A node's refusal of this call, such as `unauthenticated`, says nothing about the operations on the others.
    const isOnlyCall = [...this.#open].every(({ unanswered }) => unanswered === 0);
    this.#end(error === null || isOnlyCall ? error : new KvorumError("unreachable", error.message, { cause: error }));
  }

  #end(error: Error | null): void {
    if (this.#hasEnded) {
      return;
    }
    this.#hasEnded = true;
    for (const { call } of this.#open) {
      call.cancel();
    }
    this.#events.onEnd(error);
  }
}

function useOf({ operation }: OperationItem): "requests" | "polls" {
  return operation.kind === "watch" || operation.kind === "queue" ? "polls" : "requests";
}

function hasMessages({ outcome }: OutcomeItem): boolean {
  return outcome.kind === "queue" && outcome.deliveries.length > 0;
}

function decode(
  message: Buffer,
): { readonly frame: PackedFrame; readonly outcomes: readonly OutcomeItem[] } | KvorumError {
  try {
    const frame = sessionFrameCodec.decode(message);
    return { frame, outcomes: frame.packed.length === 0 ? [] : decodeOutcomes(frame.packed) };
  } catch (error) {
    return KvorumError.from(error);
  }
}
