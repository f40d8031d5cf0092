// Calls to the Kv service of one node. It connects at the first call, and reconnects after a connection is lost.
// The channel has no backoff or keepalive: the SDK paces its retries and pings an unresponsive node.
import type { SecureContext } from "node:tls";
import { KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import type { KvConnectionOptions } from "../connections.ts";
import { TIMER_LATE_MS_MAX } from "../limits.ts";
import {
  AUTHORIZATION_KEY,
  CLIENT_HISTORY_KEY,
  CLIENT_REGION_KEY,
  SESSION_PINGS_KEY,
  SESSION_RECEIPTS_KEY,
} from "../metadata-keys.ts";
import { OpenCalls } from "../open-calls.ts";
import { callError, closedError, STATUS } from "./call-error.ts";
import { type ClientAccess, secureContextOf } from "./client-access.ts";
import { explainClosedConnection } from "./closed-connection.ts";
import { type Call, type CallEvents, Http2Connection } from "./http2-connection.ts";

const EMPTY_REQUEST = new Uint8Array(0);

export class KvChannel {
  readonly address: string;
  readonly #secureContext: SecureContext | null;
  /** Its region is read at each call: discovery may infer it from its first response. */
  readonly #options: KvConnectionOptions;
  readonly #metadata: Readonly<Record<string, string>>;
  readonly #calls = new OpenCalls();
  #connection: Http2Connection | null = null;
  #isProxied = false;

  /** @throws KvorumError invalid_argument — a certificate or key that cannot be used */
  constructor(options: KvConnectionOptions, { accessToken, tls }: ClientAccess) {
    this.address = options.address;
    this.#options = options;
    this.#secureContext = tls === undefined ? null : secureContextOf(tls);
    this.#metadata = accessToken === undefined ? {} : { [AUTHORIZATION_KEY]: `Bearer ${accessToken}` };
  }

  /** Whether the latest unary response came through a proxy that speaks HTTP/2 itself. The SDK pings a node before it opens a session. */
  get isProxied(): boolean {
    return this.#isProxied;
  }

  /** @throws KvorumError closed */
  call(method: "Session" | "Discover" | "Ping", { onMessage, onEnd }: CallEvents, history?: string): Call {
    if (this.#calls.closed) {
      throw closedError(`${method.toLowerCase()} at ${this.address}`);
    }
    if (!this.#connection?.acceptsCalls) {
      this.#connection = new Http2Connection(this.address, this.#secureContext);
    }
    const { clientRegion } = this.#options;
    const headers = {
      ":path": `/kvorum.v1.Kv/${method}`,
      ...(clientRegion !== null && { [CLIENT_REGION_KEY]: clientRegion }),
      ...this.#metadata,
      ...(method === "Session" && { [SESSION_PINGS_KEY]: "1", [SESSION_RECEIPTS_KEY]: "1" }),
      ...(history && { [CLIENT_HISTORY_KEY]: history }),
    };
    const call = this.#connection.call(headers, {
      onMessage,
      onEnd: (failure) => {
        this.#calls.remove(call);
        onEnd(failure);
      },
    });
    this.#calls.add(call);
    return call;
  }

  /**
   * A unary call with an empty request. After a timeout the next call resolves the name and reconnects, because the
   * node may have moved to another address.
   * @throws KvorumError unreachable, deadline_exceeded, closed, or the node's error
   */
  request(method: "Discover" | "Ping", timeoutMs: number): Promise<Buffer> {
    const response = this.#request(method, timeoutMs);
    // A ping goes to a node that was discovered with the same settings.
    return method === "Discover" && this.#secureContext === null
      ? response.catch((error: unknown) => explainClosedConnection(error, this.address))
      : response;
  }

  #request(method: "Discover" | "Ping", timeoutMs: number): Promise<Buffer> {
    const attempt = `${method.toLowerCase()} at ${this.address}`;
    return new Promise((resolve, reject) => {
      let response: Buffer | undefined;
      const call = this.call(method, {
        onMessage: (message) => {
          response = message;
          this.#isProxied = connection?.isProxied ?? false;
        },
        onEnd: (failure) => {
          cancelTimeout();
          if (failure !== null) {
            reject(this.#calls.closed ? closedError(attempt) : callError(failure, attempt));
          } else if (response === undefined) {
            reject(new KvorumError("unreachable", `${attempt}: the call ended without a response`));
          } else {
            resolve(response);
          }
        },
      });
      const connection = this.#connection;
      const cancelTimeout = startTimeout(timeoutMs, () => {
        connection?.drain();
        call.cancel({ status: STATUS.deadlineExceeded, message: "timeout" });
      });
      call.end(EMPTY_REQUEST);
    });
  }

  /** As in KvConnection. */
  onceConnected(callback: () => void): void {
    if (!this.#isProxied) {
      this.#connection?.onceConnected(callback);
    }
  }

  /** The calls in flight complete. */
  disconnect(): void {
    this.#connection?.drain();
    this.#connection = null;
  }

  /** Cancels the calls in flight. */
  close(): void {
    this.#calls.close();
    this.disconnect();
  }
}

/** A timer that fires late restarts: the event loop was blocked, and the response may be waiting unread in the socket. */
function startTimeout(timeoutMs: number, onTimeout: () => void): () => void {
  let timer: NodeJS.Timeout;
  const start = (): void => {
    const lateAtMs = realTime.nowMs() + timeoutMs + TIMER_LATE_MS_MAX;
    timer = realTime.setTimeout(() => (realTime.nowMs() > lateAtMs ? start() : onTimeout()), timeoutMs);
  };
  start();
  return () => realTime.clearTimeout(timer);
}
