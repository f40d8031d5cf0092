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

interface CallArguments {
  /** Undefined if the RPC's request is empty. */
  readonly argument: unknown;
  readonly timeoutMs: number;
}

/** Connects lazily at the first call, and reconnects automatically while calls are made. This function never throws. */
export function connectAdmin(address: string, access: ClientAccess = {}): AdminConnection {
  const open = () => ({
    client: dial(loadServices().Admin, address, access),
    streams: new Map<string, DuplexCalls<unknown, unknown>>(),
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
  const reconnectIfSilent = async (response: Promise<unknown>): Promise<unknown> => {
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
  const call = (row: AdminRpc, { argument, timeoutMs }: CallArguments): unknown => {
    const { client, streams } = current;
    const { kind, name, attempt } = row;
    const request = codecOf(row, "request");
    const what = {
      attempt: `${typeof attempt === "string" ? attempt : attempt(argument)} at ${address}`,
      timeoutMs,
      calls,
      plainAddress: access.tls === undefined ? address : undefined,
    };
    // A server stream starts when it is first read, and the connection may have been replaced by then.
    const start = (...rest: unknown[]) =>
      Reflect.apply(client[name], current.client, [request.encode(argument), ...rest]);
    const { decode } = codecOf(row, "response");
    if (kind === "duplex") {
      const stream = streams.getOrInsertComputed(
        name,
        () => new DuplexCalls(() => Reflect.apply(client[name], client, [])),
      );
      return reconnectIfSilent(stream.call(what, request.encode(argument))).then(decode);
    }
    return kind === "unary" ? reconnectIfSilent(callUnary(what, start)).then(decode) : callStream(what, start, decode);
  };
  const methods = Object.entries(ADMIN_RPCS as Record<string, AdminRpc>).map(([key, row]) => [
    key,
    (...args: unknown[]) => call(row, parseArguments(row, args)),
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

/** A method of AdminCalls takes `(argument, timeoutMs?)`, or only `(timeoutMs?)` if its request is empty. */
function parseArguments(row: AdminRpc, [first, second]: readonly unknown[]): CallArguments {
  const { argument, givenMs } = codecOf(row, "request").isEmpty
    ? { argument: undefined, givenMs: first }
    : { argument: first, givenMs: second };
  const { timeoutMs = ADMIN_TIMEOUT_MS_DEFAULT } = row;
  return { argument, timeoutMs: Number(givenMs ?? (typeof timeoutMs === "number" ? timeoutMs : timeoutMs(argument))) };
}
