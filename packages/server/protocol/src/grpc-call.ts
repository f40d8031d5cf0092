// Shared by all client connections: channel options, and calls as promises and iterators that fail with KvorumError.
import type {
  CallOptions,
  ChannelOptions,
  ClientReadableStream,
  ClientUnaryCall,
  requestCallback,
} from "@grpc/grpc-js";
import { mustExist } from "@kvorum/base";
import { closedError } from "./client/call-error.ts";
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
}

/**
 * One unary call.
 * @throws KvorumError unreachable, deadline_exceeded, or the node's error
 * @throws KvorumError closed — the connection was closed before the response arrived
 */
export function callUnary<Response>(
  { attempt, timeoutMs, calls }: CallAttempt,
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
      } else {
        reject(calls.closed ? closedError(attempt) : errorFromStatus(error, attempt));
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
