// The holder's side of one client's connection.
import type { Socket } from "node:net";
import { KvorumError } from "@kvorum/base";
import { isLongPoll, type Operation, type Outcome } from "@kvorum/kv";
import {
  decodeOperations,
  type OutcomeItem,
  packOutcomes,
  SESSION_FRAME_BYTES,
  type StateChunk,
  sessionFrameCodec,
} from "@kvorum/protocol/session";
import { realTime } from "@kvorum/runtime";
import { WithdrawalRule } from "@kvorum/transport";
import { PAUSE_UNREAD_MS_MAX, STALLED_CHECKS_MAX } from "../limits.ts";
import { type HolderAddress, isSecret, isSocketAddress, type SocketAddress } from "./holder-address.ts";
import type { ListenerLeases } from "./listener-leases.ts";
import {
  encodeStateChunk,
  type ListenerAnnouncement,
  MESSAGE,
  MessageSocket,
  type OfferAnnouncement,
} from "./message-socket.ts";
import type { Failure } from "./takeover.ts";

export interface ServedStore {
  submitForClient(operation: Operation, isConnected: () => boolean, onOutcome: (outcome: Outcome) => void): void;
  readState(): AsyncGenerator<StateChunk>;
  endIfLost(): void;
}

export interface ServedClientOptions {
  /** The secrets may change while it waits for the hello. */
  readonly address: () => HolderAddress;
  readonly leases: ListenerLeases;
  /** The client knows the secret. It may be closed during this call. */
  readonly onHello: () => void;
  /** Runs `work` in the order of the calls, once the store is open and clients are not paused. */
  readonly admit: (work: (store: ServedStore) => void) => void;
  /** Called once. */
  readonly onClose: () => void;
}

export class ServedClient {
  readonly #options: ServedClientOptions;
  readonly #socket: MessageSocket;
  /** The requests whose outcome the client wants. */
  readonly #open = new Set<number>();
  readonly #outcomes: OutcomeItem[] = [];
  /** Undefined before the client's first use of the queue. */
  #listener: SocketAddress | undefined;
  readonly #withdrawals = new WithdrawalRule();
  /** Admitted requests, except long polls. */
  #runningCount = 0;
  #chunks: AsyncGenerator<StateChunk> | undefined;
  #stall = { sentBytes: 0, checks: 0 };
  #progress = { sentBytes: 0, atMs: 0 };
  #phase: "connected" | "accepted" | "closed" = "connected";

  constructor(socket: Socket, options: ServedClientOptions) {
    this.#options = options;
    this.#socket = new MessageSocket(socket, {
      onMessage: (kind, body) => (this.#phase === "connected" ? this.#greet(kind, body) : this.#receive(kind, body)),
      onClose: () => this.close(),
    });
  }

  /** Whether work for it keeps the process alive, and will end soon. That of a blocked client does not. */
  pollIsBusy(nowMs: number): boolean {
    const { sentBytes, hasUnsent } = this.#socket;
    if (sentBytes !== this.#progress.sentBytes) {
      this.#progress = { sentBytes, atMs: nowMs };
    }
    return this.#runningCount > 0 || (hasUnsent && nowMs - this.#progress.atMs < PAUSE_UNREAD_MS_MAX);
  }

  /** Unread outcomes would keep the process alive, so a blocked client is disconnected. It asks again when it runs. */
  closeIfStalled(): void {
    const { sentBytes, hasUnsent } = this.#socket;
    const checks = hasUnsent && sentBytes === this.#stall.sentBytes ? this.#stall.checks + 1 : 0;
    this.#stall = { sentBytes, checks };
    if (checks >= STALLED_CHECKS_MAX) {
      this.close();
    }
  }

  /** Ends the client's handle, as a failure of the store ends those of this thread. */
  fail({ code, message }: Failure): void {
    if (this.#phase === "accepted") {
      this.#flush();
      this.#socket.send(MESSAGE.failure, JSON.stringify({ code, message }));
    }
    this.close();
  }

  close(): void {
    if (this.#phase !== "closed") {
      this.#phase = "closed";
      this.#flush();
      this.#open.clear();
      this.#socket.close();
      this.#chunks?.return(undefined).catch(() => undefined); // The store may be closed already.
      if (this.#listener !== undefined) {
        this.#options.leases.disconnected(this.#listener);
      }
      this.#options.onClose();
    }
  }

  #greet(kind: number | undefined, body: Buffer): void {
    const { onHello } = this.#options;
    const address = this.#options.address();
    if (kind !== MESSAGE.hello || !isSecret(body, address.clientSecret)) {
      this.close();
      return;
    }
    onHello();
    if (this.#phase === "connected") {
      this.#phase = "accepted";
      this.#socket.send(MESSAGE.hello, address.holderSecret);
    }
  }

  #receive(kind: number | undefined, body: Buffer): void {
    try {
      if (kind === MESSAGE.cancel) {
        this.#open.delete(Number(body.toString()));
      } else if (kind === MESSAGE.listener) {
        const { name, nameLengths }: ListenerAnnouncement = JSON.parse(body.toString());
        this.#listener = isSocketAddress({ name, nameLengths }) ? { name, nameLengths } : undefined;
      } else if (kind === MESSAGE.chunk) {
        this.#options.admit((store) => void this.#sendChunk(store));
      } else {
        const { packed, traces, options } = sessionFrameCodec.decode(body);
        for (const { requestId, operation } of decodeOperations(packed, traces, options)) {
          this.#open.add(requestId);
          this.#options.admit((store) => this.#submit(store, requestId, operation));
        }
      }
    } catch (error) {
      // After a mere disconnection the client would send the same message again.
      this.fail(KvorumError.from(error));
    }
  }

  #submit(store: ServedStore, requestId: number, operation: Operation): void {
    const isConnected = (): boolean => this.#open.has(requestId);
    if (!isConnected()) {
      return;
    }
    const count = isLongPoll(operation) ? 0 : 1;
    this.#runningCount += count;
    const submittedAtMs = operation.kind === "queue" ? realTime.nowMs() : 0;
    store.submitForClient(operation, isConnected, (outcome) => {
      this.#runningCount -= count;
      this.#answer({ requestId, outcome }, operation, submittedAtMs);
    });
  }

  #answer(item: OutcomeItem, operation: Operation, submittedAtMs: number): void {
    const { requestId, outcome } = item;
    const isWanted = this.#open.delete(requestId);
    const listener = this.#listener;
    if (listener !== undefined && operation.kind === "queue" && outcome.kind === "queue") {
      const observe = (): void => this.#options.leases.observe(listener, operation, outcome.deliveries);
      if (operation.step.kind !== "take") {
        observe();
      } else if (
        isWanted &&
        this.#withdrawals.noteTake(outcome.deliveries, realTime.nowMs() - submittedAtMs) === "withdrawable"
      ) {
        const name = this.#options.leases.offer(listener, operation, outcome.deliveries, () =>
          this.#withdrawals.noteWithdrawal(),
        );
        if (name !== undefined) {
          this.#socket.send(MESSAGE.offer, JSON.stringify({ requestId, name } satisfies OfferAnnouncement));
        }
      } else if (isWanted) {
        // Without an offer, a delivery counts from when the kernel has it.
        this.#flush();
        this.#send([item], observe);
        return;
      }
    }
    if (isWanted && this.#outcomes.push(item) === 1) {
      void Promise.resolve().then(() => this.#flush());
    }
  }

  async #sendChunk(store: ServedStore): Promise<void> {
    if (this.#phase === "closed") {
      return;
    }
    this.#runningCount += 1;
    try {
      this.#chunks ??= store.readState();
      const { done, value } = await this.#chunks.next();
      if (!done) {
        this.#socket.send(MESSAGE.chunk, encodeStateChunk(value));
      }
    } catch (error) {
      this.fail(KvorumError.from(error));
    } finally {
      this.#runningCount -= 1;
    }
  }

  #flush(): void {
    this.#send(this.#outcomes.splice(0));
  }

  #send(outcomes: readonly OutcomeItem[], onAccepted?: () => void): void {
    for (const frame of outcomes.length === 0 ? [] : packOutcomes(outcomes, SESSION_FRAME_BYTES)) {
      this.#socket.send(MESSAGE.session, frame, onAccepted);
    }
  }
}
