// Shared by all client connections: channel options, and calls as promises and iterators that fail with KvorumError.
import type {
  CallOptions,
  ChannelOptions,
  ClientDuplexStream,
  ClientReadableStream,
  ClientUnaryCall,
  requestCallback,
} from "@grpc/grpc-js";
import { KvorumError, mustExist } from "@kvorum/base";
import { closedError } from "./client/call-error.ts";
import { explainClosedConnection } from "./client/closed-connection.ts";
import {
  KEEPALIVE_INTERVAL_MS,
  KEEPALIVE_TIMEOUT_MS,
  LOOKUP_INTERVAL_MS,
  MESSAGE_BYTES_MAX,
  RECONNECT_MS_MAX,
  RECONNECT_MS_MIN,
  STREAM_WINDOW_BYTES,
} from "./limits.ts";
import type { OpenCalls } from "./open-calls.ts";
import { errorFromStatus } from "./status-codes.ts";

/** Each connection has its own socket, so that closing or stalling one does not affect the others. */
export const CHANNEL_OPTIONS: ChannelOptions = {
  "grpc.use_local_subchannel_pool": 1,
  "grpc.max_receive_message_length": MESSAGE_BYTES_MAX,
  "grpc.max_send_message_length": MESSAGE_BYTES_MAX,
  "grpc-node.flow_control_window": STREAM_WINDOW_BYTES,
  "grpc.initial_reconnect_backoff_ms": RECONNECT_MS_MIN,
  "grpc.min_reconnect_backoff_ms": RECONNECT_MS_MIN,
  "grpc.max_reconnect_backoff_ms": RECONNECT_MS_MAX,
  "grpc.dns_min_time_between_resolutions_ms": LOOKUP_INTERVAL_MS,
  "grpc.service_config_disable_resolution": 1, // TXT records are unused, so do not query them at every lookup
  "grpc.keepalive_time_ms": KEEPALIVE_INTERVAL_MS,
  "grpc.keepalive_timeout_ms": KEEPALIVE_TIMEOUT_MS,
  "grpc.enable_http_proxy": 0,
  "grpc.enable_channelz": 0, // its counters are unused, and cost time per message
};

export interface CallAttempt {
  /** For error messages: "discover at 127.0.0.1:4100". */
  readonly attempt: string;
  readonly timeoutMs: number;
  /** The connection's in-flight calls. Closing them cancels this call. */
  readonly calls: OpenCalls;
  /** The node's address, if the connection has no TLS. */
  readonly plainAddress?: string | undefined;
}

/**
 * One unary call.
 * @throws KvorumError unreachable, deadline_exceeded, or the node's error
 * @throws KvorumError closed — the connection was closed before the response arrived
 */
export function callUnary<Response>(
  { attempt, timeoutMs, calls, plainAddress }: CallAttempt,
  start: (options: CallOptions, callback: requestCallback<Response>) => ClientUnaryCall,
): Promise<Response> {
  if (calls.closed) {
    return Promise.reject(closedError(attempt));
  }
  return new Promise((resolve, reject) => {
    const call = start({ deadline: Date.now() + timeoutMs }, (error, response) => {
      calls.remove(call);
      if (error === null) {
        resolve(mustExist(response, `the response of ${attempt}`));
      } else if (calls.closed) {
        reject(closedError(attempt));
      } else if (plainAddress === undefined) {
        reject(errorFromStatus(error, attempt));
      } else {
        explainClosedConnection(errorFromStatus(error, attempt), plainAddress).catch(reject);
      }
    });
    calls.add(call);
  });
}

/**
 * One server-streaming call. It is cancelled if the caller stops reading.
 * @throws KvorumError from next(), the same errors as callUnary
 */
export async function* callStream<Message, Item>(
  { attempt, timeoutMs, calls }: CallAttempt,
  start: (options: CallOptions) => ClientReadableStream<Message>,
  itemFrom: (message: Message) => Item,
): AsyncGenerator<Item> {
  if (calls.closed) {
    throw closedError(attempt);
  }
  const call = start({ deadline: Date.now() + timeoutMs });
  calls.add(call);
  try {
    for await (const message of call) {
      yield itemFrom(message as Message);
    }
  } catch (error) {
    throw calls.closed ? closedError(attempt) : errorFromStatus(error, attempt);
  } finally {
    calls.remove(call);
    call.cancel();
  }
}

interface OpenStream<Request, Response> {
  readonly call: ClientDuplexStream<Request, Response>;
  /** The requests without a response, oldest first. */
  readonly pending: { readonly resolve: (response: Response) => void; readonly reject: (error: KvorumError) => void }[];
}

/** Requests on one stream, which the server answers in order. A failure or a timeout ends the stream, and the next request opens another. */
export class DuplexCalls<Request, Response> {
  readonly #start: () => ClientDuplexStream<Request, Response>;
  #stream: OpenStream<Request, Response> | null = null;

  constructor(start: () => ClientDuplexStream<Request, Response>) {
    this.#start = start;
  }

  /** @throws KvorumError the same errors as callUnary */
  async call(what: CallAttempt, request: Request): Promise<Response> {
    const { attempt, timeoutMs, calls } = what;
    if (calls.closed) {
      throw closedError(attempt);
    }
    this.#stream ??= this.#open(what);
    const stream = this.#stream;
    const timer = setTimeout(
      () => this.#fail(stream, new KvorumError("deadline_exceeded", `${attempt}: no response within ${timeoutMs} ms`)),
      timeoutMs,
    );
    return await new Promise<Response>((resolve, reject) => {
      stream.pending.push({ resolve, reject });
      stream.call.write(request);
    }).finally(() => clearTimeout(timer));
  }

  /** Ends the stream, and rejects its pending requests. */
  cancel(error: KvorumError): void {
    if (this.#stream !== null) {
      this.#fail(this.#stream, error);
    }
  }

  #open({ attempt, calls }: CallAttempt): OpenStream<Request, Response> {
    const call = this.#start();
    const stream: OpenStream<Request, Response> = { call, pending: [] };
    calls.add(call);
    call.on("data", (response: Response) => stream.pending.shift()?.resolve(response));
    call.on("error", (error) =>
      this.#fail(stream, calls.closed ? closedError(attempt) : errorFromStatus(error, attempt)),
    );
    call.on("status", () => {
      calls.remove(call);
      this.#fail(stream, new KvorumError("unreachable", `${attempt}: the node ended the stream`));
    });
    return stream;
  }

  #fail(stream: OpenStream<Request, Response>, error: KvorumError): void {
    if (this.#stream === stream) {
      this.#stream = null;
      for (const { reject } of stream.pending.splice(0)) {
        reject(error);
      }
      stream.call.cancel();
    }
  }
}
