// The Kv API's port to a store that another thread or process may hold. It runs the state machine of takeover.ts with real sockets
// and timers. Like a local submitter, it keeps the process alive only while an operation is in flight.
import { type ClientId, type DatacenterId, KvorumError, mustExist, parseClientId } from "@kvorum/base";
import { failedOutcome, isLongPoll, type Operation, type Outcome } from "@kvorum/kv";
import type { StateChunk } from "@kvorum/protocol/session";
import { realTime } from "@kvorum/runtime";
import type { Submitter } from "@kvorum/sdk";
import { CommitSequence, pause, SYSTEM_CLOCK } from "@kvorum/sdk/remote";
import { CLIENT_TICK_MS, RETRY_PAUSE_MS_MAX, SHARING_VERSION } from "../limits.ts";
import { findAddress, mayUseSockets, randomHex, socketPathsOf } from "./holder-address.ts";
import { HolderConnection } from "./holder-connection.ts";
import { ListenerSocket } from "./listener-socket.ts";
import { describeSilence, findObstacle } from "./obstacles.ts";
import { type Failure, type Link, Takeover } from "./takeover.ts";

/** A store on disk, as one handle sees it. */
export interface StoreAccess {
  readonly directory: string;
  /** As the program has named it. */
  readonly path: string;
  readonly datacenter: DatacenterId;
  /** Whether this thread or its helper has it open, or is opening it. @throws KvorumError data_mismatch — it is no longer the handle's store */
  isHeldHere(): boolean;
  /**
   * @param onOpening called once the lock is taken
   * @returns "helper" if this thread's helper process holds the store, and the handle must connect to it
   * @throws KvorumError data_locked; and the errors of opening a store
   */
  hold(onOpening: () => void): Promise<Submitter | "helper">;
  /** Gives this thread's Date to a helper that holds the store. */
  syncDate(): void;
  /** The handle has reached the store. From now on it refuses any other at the same path. */
  pin(): void;
  /** A step may have failed only because the store was deleted meanwhile. */
  explain(error: KvorumError): KvorumError;
  close(): void;
}

interface ClientIdentity {
  readonly clientId: ClientId;
  readonly sequence: CommitSequence;
}

const CLOSED: Failure = { code: "closed", message: "the store was closed" };
const CANCELLED: Failure = { code: "closed", message: "the caller has cancelled it" };

/** Those of closed handles. A store keeps a row for each id, so a handle per request must not draw a new one. */
const UNUSED_IDENTITIES: ClientIdentity[] = [];

export class ClientSubmitter implements Submitter {
  readonly #store: StoreAccess;
  readonly #identity: ClientIdentity;
  readonly #takeover: Takeover;
  /** The latest one, which may be closed. */
  #connection: HolderConnection | undefined;
  #held: Submitter | undefined;
  /** From the first use of the queue. */
  #listener: ListenerSocket | undefined;
  /** Of the latest attempt. An outcome has only its code and message. */
  #lastError: KvorumError | undefined;
  #ticks: NodeJS.Timeout | undefined;
  #isClosed = false;

  /**
   * Resolves once a holder has answered. If that is this thread, the result is its local submitter, whose commits need no ids.
   * @throws KvorumError data_locked — the holder cannot serve this thread, or does not answer; and the errors of opening a store
   */
  static async open(store: StoreAccess, timeoutMs: number): Promise<Submitter> {
    const client = new ClientSubmitter(store);
    const outcome = await client.submit({ kind: "read", ranges: [], consistency: { level: "strong" }, timeoutMs });
    if (outcome.kind === "failed") {
      client.close();
      const { message } = outcome;
      // Programs have always got this code for a store that another process keeps them from opening.
      const code = outcome.code === "deadline_exceeded" && client.#held === undefined ? "data_locked" : outcome.code;
      const cause = client.#lastError;
      const details = code === "data_locked" && cause !== undefined ? { cause, details: cause.details } : {};
      throw cause?.message === message ? cause : new KvorumError(code, message, { ...details, remedy: "" });
    }
    const held = client.#held;
    if (held !== undefined) {
      client.#held = undefined;
      client.close();
    }
    return held ?? client;
  }

  private constructor(store: StoreAccess) {
    this.#store = store;
    this.#identity = UNUSED_IDENTITIES.pop() ?? {
      clientId: parseClientId(randomHex()),
      sequence: new CommitSequence(),
    };
    this.#takeover = new Takeover({ ...this.#identity, attempt: (isRetry) => void this.#attempt(isRetry) });
  }

  get clientId(): ClientId {
    return this.#identity.clientId;
  }

  get connectedDatacenter(): DatacenterId | null {
    return this.#isClosed ? null : this.#store.datacenter;
  }

  /** The state for a backup. Precondition: it was opened just now, and so is connected to another holder. */
  async *readState(): AsyncGenerator<StateChunk> {
    const connection = mustExist(this.#connection, "the connection to the holder");
    for (let isLast = false; !isLast;) {
      const chunk = await connection.readChunk();
      isLast = chunk.isLast;
      yield chunk;
    }
  }

  submit(operation: Operation, signal?: AbortSignal): Promise<Outcome> {
    if (signal?.aborted) {
      return Promise.resolve(failedOutcome(CANCELLED.code, CANCELLED.message));
    }
    this.#store.syncDate();
    if (operation.kind === "queue" && !this.#isClosed) {
      this.#listener ??= new ListenerSocket();
      this.#announceListener();
    }
    return new Promise((resolve) => {
      this.#ticks ??= realTime.setInterval(() => this.#tick(), CLIENT_TICK_MS);
      this.#ticks.ref();
      const abort = (): void => this.#takeover.cancel(requestId, CANCELLED);
      signal?.addEventListener("abort", abort);
      const requestId = this.#takeover.submit(operation, (outcome) => {
        signal?.removeEventListener("abort", abort);
        if (!this.#takeover.isWaiting) {
          this.#ticks?.unref();
        }
        resolve(outcome);
      });
    });
  }

  pause(durationMs: number, signal: AbortSignal): Promise<void> {
    return pause(durationMs, signal, SYSTEM_CLOCK);
  }

  close(): void {
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#takeover.end(CLOSED);
      this.#connection?.close();
      this.#listener?.close();
      this.#stopTicks();
      this.#store.close();
      UNUSED_IDENTITIES.push(this.#identity);
    }
  }

  /** Before the operation itself, so that the holder knows whose messages it delivers. */
  #announceListener(): void {
    if (this.#listener?.address !== undefined) {
      this.#connection?.announceListener(this.#listener.address);
    }
  }

  #tick(): void {
    this.#store.syncDate();
    this.#takeover.tick();
    if (!this.#takeover.isWaiting) {
      this.#stopTicks();
    }
  }

  #stopTicks(): void {
    realTime.clearInterval(this.#ticks);
    this.#ticks = undefined;
  }

  /** Never rejects. */
  async #attempt(isRetry: boolean): Promise<void> {
    // Random, so that contenders do not keep meeting. The first attempt also starts later than the call of the state machine.
    await new Promise<void>((end) =>
      isRetry ? realTime.setTimeout(end, Math.random() * RETRY_PAUSE_MS_MAX).unref() : end(),
    );
    try {
      const isConnected = !this.#isClosed && !this.#store.isHeldHere() && (await this.#connect());
      if (!isConnected && !this.#isClosed) {
        await this.#hold();
      }
    } catch (thrown) {
      const error = this.#store.explain(KvorumError.from(thrown));
      this.#lastError = error;
      if (error.code === "data_locked") {
        this.#takeover.attemptBlocked(findObstacle(this.#store.path, this.#store.directory, error));
      } else {
        this.#takeover.attemptFailed(error);
      }
    }
  }

  async #connect(): Promise<boolean> {
    const address = findAddress(this.#store.directory);
    if (typeof address !== "object" || address.version !== SHARING_VERSION || !mayUseSockets()) {
      return false;
    }
    const [socketPath] = socketPathsOf(address);
    if (socketPath === undefined) {
      return false;
    }
    const whySilent = describeSilence(this.#store.path, address.pid);
    const onConnect = (): void => this.#takeover.attemptWaits({ kind: "busy", message: whySilent });
    const connection = new HolderConnection({
      storeDirectory: this.#store.directory,
      address,
      socketPath,
      whySilent,
      onConnect,
      events: this.#takeover,
    });
    this.#connection = connection;
    if (!(await connection.accepted) || this.#isClosed) {
      return false;
    }
    this.#store.pin();
    this.#announceListener();
    this.#takeover.linked(connection);
    connection.start();
    return true;
  }

  async #hold(): Promise<void> {
    const message = `this thread has taken over ${this.#store.path}, and is still recovering it`;
    const held = await this.#store.hold(() => this.#takeover.attemptWaits({ kind: "opening", message }));
    if (held !== "helper") {
      this.#held = held;
      this.#takeover.linked(this.#linkTo(held));
    } else if (!this.#isClosed && !(await this.#connect())) {
      throw new KvorumError("data_locked", `cannot connect to the helper process that holds ${this.#store.path}`);
    }
  }

  #linkTo(held: Submitter): Link {
    const polls = new Map<number, AbortController>();
    return {
      whySilent: null,
      send: (requestId, operation) => {
        const poll = isLongPoll(operation) ? new AbortController() : undefined;
        if (poll !== undefined) {
          polls.set(requestId, poll);
        }
        void held.submit(operation, poll?.signal).then((outcome) => {
          polls.delete(requestId);
          this.#takeover.answered(requestId, outcome);
        });
      },
      cancel: (requestId) => polls.get(requestId)?.abort(),
      close: () => this.#held?.close(),
    };
  }
}
