// An operator's connection to the Admin service of one node, built from the table of its RPCs.
import { KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { ADMIN_RPCS, type AdminCalls, type AdminRpc, codecOf } from "./admin-rpcs.ts";
import type { ClientAccess } from "./client/client-access.ts";
import { dial } from "./dial.ts";
import { callStream, callUnary, DuplexCalls } from "./grpc-call.ts";
import { ADMIN_SILENCE_MS_MAX, ADMIN_TIMEOUT_MS_DEFAULT } from "./limits.ts";
import { OpenCalls } from "./open-calls.ts";
import { loadServices } from "./services.ts";

export interface AdminConnection extends AdminCalls {
  readonly address: string;
  /** Later calls use a new connection. For a caller that knows that the node has restarted. */
  reconnect(): void;
  /** Cancels in-flight calls with KvorumError closed, so none keeps the process alive. */
  close(): void;
}

/** Connects lazily at the first call, and reconnects automatically while calls are made. This function never throws. */
export function connectAdmin(address: string, access: ClientAccess = {}): AdminConnection {
  const open = () => ({
    client: dial(loadServices().Admin, address, access),
    streams: new Map<string, DuplexCalls<unknown, never>>(),
    heardAtMs: realTime.nowMs(),
  });
  const calls = new OpenCalls();
  let current = open();
  const reconnect = (): void => {
    if (!calls.closed) {
      for (const stream of current.streams.values()) {
        stream.cancel(new KvorumError("unreachable", `the connection to ${address} was replaced`));
      }
      current.client.close();
      current = open();
    }
  };
  // A port forwarder may leave a dead connection open, and gRPC waits for a handshake without any timeout.
  const watch = async (response: Promise<never>): Promise<never> => {
    const channel = current;
    try {
      const message = await response;
      channel.heardAtMs = realTime.nowMs();
      return message;
    } catch (error) {
      const isSilent = realTime.nowMs() - channel.heardAtMs >= ADMIN_SILENCE_MS_MAX;
      if (channel === current && isSilent && KvorumError.from(error).code === "deadline_exceeded") {
        reconnect();
      }
      throw error;
    }
  };
  const call = (row: AdminRpc, args: readonly unknown[]): unknown => {
    const { client, streams } = current;
    const { kind, name, attempt, timeoutMs = ADMIN_TIMEOUT_MS_DEFAULT } = row;
    const request = codecOf(row, "request");
    const [argument, givenMs] = request.isEmpty ? [undefined, ...args] : args;
    const what = {
      attempt: `${typeof attempt === "string" ? attempt : attempt(argument)} at ${address}`,
      timeoutMs: Number(givenMs ?? (typeof timeoutMs === "number" ? timeoutMs : timeoutMs(argument))),
      calls,
      plainAddress: access.tls === undefined ? address : undefined,
    };
    // A server stream starts when it is first read, and the connection may have been replaced by then.
    const start = (...rest: unknown[]) =>
      Reflect.apply(client[name], current.client, [request.encode(argument), ...rest]);
    const { decode } = codecOf(row, "response");
    if (kind === "duplex") {
      const stream = streams.get(name) ?? new DuplexCalls(() => Reflect.apply(client[name], client, []));
      streams.set(name, stream);
      return watch(stream.call(what, request.encode(argument))).then(decode);
    }
    return kind === "unary" ? watch(callUnary<never>(what, start)).then(decode) : callStream(what, start, decode);
  };
  const methods = Object.entries(ADMIN_RPCS).map(([key, row]) => [
    key,
    (...args: unknown[]) => call(row as AdminRpc, args),
  ]);
  return {
    ...(Object.fromEntries(methods) as AdminCalls),
    address,
    reconnect,
    close: () => {
      calls.close();
      current.client.close();
    },
  };
}
