// Watch for plain gRPC clients: long-polls the gateway and streams a message per change. Each poll carries the previous
// bookmark, so results are monotonic.
//
// The next poll overlaps delivery on the client's emulated link. Polling pauses if the client stops reading.
import type { ServerWritableStream } from "@grpc/grpc-js";
import { KvorumError } from "@kvorum/base";
import { isWatchChange, type Outcome, type WatchOperation, watchAfter } from "@kvorum/kv";
import {
  errorToStatus,
  type MessageInit,
  operationFromWatch,
  type WatchRequest,
  type WatchResponse,
  watchToMessage,
} from "@kvorum/protocol";
import { WATCH_OUTGOING_BYTES_MAX } from "../limits.ts";
import type { OperationIntake } from "../operation-intake.ts";
import { type Caller, departure } from "./caller.ts";
import { errorFromOutcome, outcomeBytes, receive, submit } from "./exchange.ts";

/** Long-poll duration of a plain gRPC client's watch, in ms. Bounds how long a poll outlives its client. */
const WATCH_POLL_MS = 10_000;

export type WatchCall = ServerWritableStream<WatchRequest, MessageInit<WatchResponse>>;
type ReadOutcome = Extract<Outcome, { readonly kind: "read" }>;

export class WatchStream {
  readonly #call: WatchCall;
  readonly #caller: Caller;
  readonly #intake: OperationIntake;
  /** Bytes written but not yet accepted by the socket. */
  #outgoingBytes = 0;
  #onSpace: (() => void) | null = null;

  constructor(call: WatchCall, caller: Caller, intake: OperationIntake) {
    this.#call = call;
    this.#caller = caller;
    this.#intake = intake;
    call.on("cancelled", () => this.#onSpace?.());
  }

  /** Resolves when the stream ends: the client disconnected, or was sent an error. */
  async run(): Promise<void> {
    try {
      await this.#watch(await receive(this.#caller, () => operationFromWatch(this.#call.request, WATCH_POLL_MS)));
    } catch (error) {
      await departure(this.#caller.link, 0); // after the messages, so that it cannot overtake them
      this.#call.emit("error", errorToStatus(KvorumError.from(error)));
    }
  }

  async #watch(first: WatchOperation): Promise<void> {
    let operation = first;
    while (!this.#call.cancelled) {
      const outcome = await this.#poll(operation);
      if (isWatchChange(outcome, operation)) {
        this.#send(outcome);
        await this.#capacity();
      }
      operation = watchAfter(outcome, operation);
    }
  }

  async #poll(operation: WatchOperation): Promise<ReadOutcome> {
    const outcome = await submit(this.#intake, this.#caller, operation);
    if (outcome.kind !== "read") {
      throw errorFromOutcome(outcome);
    }
    return outcome;
  }

  #send(outcome: ReadOutcome): void {
    const sizeBytes = outcomeBytes(outcome);
    this.#outgoingBytes += sizeBytes;
    const taken = (): void => {
      this.#outgoingBytes -= sizeBytes;
      this.#onSpace?.();
    };
    const deliver = (): void => {
      if (!this.#call.cancelled) {
        this.#call.write(watchToMessage(outcome), taken);
      }
    };
    this.#caller.link.send({ sizeBytes, deliver });
  }

  async #capacity(): Promise<void> {
    while (this.#outgoingBytes > WATCH_OUTGOING_BYTES_MAX && !this.#call.cancelled) {
      await new Promise<void>((resolve) => {
        this.#onSpace = resolve;
      });
    }
  }
}
