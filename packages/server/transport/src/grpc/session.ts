// The server end of a Session stream. Operations and outcomes pass through the client's emulated link. Outcomes ready
// at the end of a loop iteration are sent in one frame.
//
// Memory per client is bounded. With too many pending operations, new ones are rejected. With too many unread outcomes,
// the node stops reading the stream and rejects reads that were already sent.
import type { ServerDuplexStream } from "@grpc/grpc-js";
import { KvorumError } from "@kvorum/base";
import { type DeliveryId, isLongPoll, type Outcome } from "@kvorum/kv";
import {
  decodeOperations,
  errorToStatus,
  type MessageInit,
  type OperationItem,
  type OutcomeItem,
  packOutcomes,
  SESSION_FRAME_BYTES,
  SESSION_RECEIPTS_KEY,
  type SessionFrame,
  withoutAttempts,
} from "@kvorum/protocol";
import type { HeldMessages } from "../held-messages.ts";
import {
  FRAME_OVERHEAD_BYTES,
  SESSION_OPERATIONS_MAX,
  SESSION_OUTGOING_BYTES_MAX,
  UNREAD_BYTES_MAX,
} from "../limits.ts";
import { monotonicNowMs } from "../monotonic-clock.ts";
import type { OnRejected } from "../operation-intake.ts";
import { WithdrawalRule } from "../withdrawal-rule.ts";
import type { Caller } from "./caller.ts";
import { UNREAD_LIMIT_EXCEEDED } from "./unread-responses.ts";

export type SessionCall = ServerDuplexStream<SessionFrame, MessageInit<SessionFrame>>;

interface Offer {
  status: "open" | "taken" | "withdrawn";
}

const NOTHING = new Uint8Array(0);

export class Session {
  readonly #call: SessionCall;
  readonly #caller: Caller;
  readonly #gateway: HeldMessages;
  /** By request id, the takes whose receipt has not arrived. Undefined if the client sends none. */
  readonly #offers: Map<number, Offer> | undefined;
  readonly #withdrawals = new WithdrawalRule();
  readonly #onRejected: OnRejected | undefined;
  #outcomes: OutcomeItem[] = [];
  /** Arrival time of the batch's latest request: a frame is sent once all of its service times have elapsed. */
  #latestArrivalMs = 0;
  #operationsInFlight = 0;
  /** Bytes written but not yet accepted by the socket. They accumulate if the client does not read. */
  #outgoingBytes = 0;
  #onPingAnswered: (() => void) | null = null;
  #status: "open" | "ending" | "gone" = "open";

  constructor(call: SessionCall, caller: Caller, gateway: HeldMessages, onRejected?: OnRejected) {
    this.#call = call;
    this.#caller = caller;
    this.#gateway = gateway;
    this.#onRejected = onRejected;
    this.#offers = call.metadata.get(SESSION_RECEIPTS_KEY).length > 0 ? new Map() : undefined;
  }

  /** @param onGone called once, when the stream ends */
  start(onGone: () => void): void {
    const gone = (): void => {
      if (this.#status !== "gone") {
        this.#status = "gone";
        onGone();
      }
    };
    this.#call.on("data", (frame: SessionFrame) => {
      const sizeBytes = frame.packed.length + FRAME_OVERHEAD_BYTES;
      this.#caller.link.receive({ sizeBytes, deliver: () => this.#take(frame) });
      this.#pauseIfFull();
    });
    // The client's half-close crosses its link after its operations.
    this.#call.on("end", () => this.#caller.link.receive({ sizeBytes: 0, deliver: () => this.end() }));
    this.#call.on("cancelled", gone);
    this.#call.on("error", gone);
    this.#call.on("finish", gone);
  }

  /** Ends the stream after the outcomes of all accepted operations have been sent. */
  end(): void {
    if (this.#status === "open") {
      this.#status = "ending";
      this.#endIfDone();
    }
  }

  /** Sends an empty frame, and calls back when the client's process has answered with one. */
  ping(onAnswer: () => void): void {
    if (this.#status === "open") {
      this.#onPingAnswered = onAnswer;
      this.#caller.link.send({ sizeBytes: FRAME_OVERHEAD_BYTES, deliver: () => this.#write({ packed: NOTHING }) });
    }
  }

  #take(frame: SessionFrame): void {
    if (this.#status === "gone") {
      return;
    }
    if (frame.receipt !== undefined) {
      this.#answerReceipt(frame.receipt);
      return;
    }
    if (frame.packed.length === 0) {
      this.#onPingAnswered?.();
      return;
    }
    const items = decode(frame);
    if (items instanceof KvorumError) {
      this.#call.emit("error", errorToStatus(items));
      return;
    }
    const arrivedAtMs = monotonicNowMs();
    for (const item of items) {
      this.#submit(item, arrivedAtMs);
    }
  }

  #submit({ requestId, operation }: OperationItem, arrivedAtMs: number): void {
    if (this.#operationsInFlight >= SESSION_OPERATIONS_MAX) {
      const message = `at most ${SESSION_OPERATIONS_MAX} operations of a session may wait for their outcome`;
      const outcome: Outcome = { kind: "failed", code: "resource_exhausted", message, leader: null };
      this.#onRejected?.(operation, outcome);
      this.#complete({ requestId, outcome }, arrivedAtMs);
      return;
    }
    this.#operationsInFlight += 1;
    this.#gateway.submit(operation, this.#caller.context, (outcome: Outcome) => {
      this.#operationsInFlight -= 1;
      const isTake = outcome.kind === "queue" && isLongPoll(operation);
      if (isTake && this.#withdrawals.noteTake(outcome.deliveries, monotonicNowMs() - arrivedAtMs) === "withdrawable") {
        this.#offer(requestId, outcome.deliveries);
      }
      const isOverUnreadLimit = operation.kind === "read" && this.#outgoingBytes > UNREAD_BYTES_MAX;
      const decodable = this.#offers === undefined ? withoutAttempts(outcome) : outcome;
      this.#complete({ requestId, outcome: isOverUnreadLimit ? UNREAD_LIMIT_EXCEEDED : decodable }, arrivedAtMs);
    });
  }

  #offer(requestId: number, deliveries: readonly DeliveryId[]): void {
    // A client that never sends its receipts must not fill the node's memory.
    if (this.#offers !== undefined && this.#offers.size < SESSION_OPERATIONS_MAX) {
      const offer: Offer = { status: "open" };
      this.#offers.set(requestId, offer);
      this.#gateway.offer(deliveries, () => {
        if (offer.status === "open") {
          offer.status = "withdrawn";
          this.#withdrawals.noteWithdrawal();
        }
        return offer.status === "withdrawn";
      });
    }
  }

  #answerReceipt(receipt: number): void {
    const offer = this.#offers?.get(receipt);
    this.#offers?.delete(receipt);
    if (offer?.status === "open") {
      offer.status = "taken";
    }
    const frame = { packed: NOTHING, receipt, withdrawn: offer?.status === "withdrawn" };
    this.#caller.link.send({ sizeBytes: FRAME_OVERHEAD_BYTES, deliver: () => this.#write(frame) });
  }

  #complete(item: OutcomeItem, arrivedAtMs: number): void {
    this.#outcomes.push(item);
    this.#latestArrivalMs = Math.max(this.#latestArrivalMs, arrivedAtMs);
    if (this.#outcomes.length === 1) {
      queueMicrotask(() => this.#flush());
    }
  }

  #flush(): void {
    const items = this.#outcomes;
    this.#outcomes = [];
    const workedMs = monotonicNowMs() - this.#latestArrivalMs;
    const flags = this.#offers?.size ? { wantsReceipts: true } : undefined;
    for (const packed of this.#status === "gone" ? [] : packOutcomes(items, SESSION_FRAME_BYTES)) {
      const sizeBytes = packed.length + FRAME_OVERHEAD_BYTES;
      this.#caller.link.send({ sizeBytes, workedMs, deliver: () => this.#write({ packed, ...flags }) });
    }
    this.#resumeIfSpace();
    this.#endIfDone();
  }

  #write(frame: MessageInit<SessionFrame> & { readonly packed: Uint8Array }): void {
    const { packed } = frame;
    if (this.#status === "gone") {
      return;
    }
    this.#outgoingBytes += packed.length;
    this.#call.write(frame, () => {
      this.#outgoingBytes -= packed.length;
      this.#resumeIfSpace();
    });
  }

  /** Frames that arrived together are processed one at a time, so each frame's outcomes are counted before the next. */
  #pauseIfFull(): void {
    if (this.#outcomes.length > 0 || this.#outgoingBytes > SESSION_OUTGOING_BYTES_MAX) {
      this.#call.pause();
    }
  }

  #resumeIfSpace(): void {
    if (this.#call.isPaused() && this.#outgoingBytes <= SESSION_OUTGOING_BYTES_MAX) {
      this.#call.resume();
    }
  }

  /** The end of the stream crosses the link after the outcomes, so that it cannot overtake them. */
  #endIfDone(): void {
    if (this.#status === "ending" && this.#operationsInFlight === 0 && this.#outcomes.length === 0) {
      this.#caller.link.send({ sizeBytes: 0, deliver: () => this.#call.end() });
    }
  }
}

function decode(frame: SessionFrame): readonly OperationItem[] | KvorumError {
  try {
    return decodeOperations(frame.packed, frame.traces, frame.options, frame.resends);
  } catch (error) {
    return KvorumError.from(error);
  }
}
