// An operator's connection to the Admin service of one node, built from the table of its RPCs.
import { ADMIN_RPCS, type AdminCalls, type AdminRpc, codecOf } from "./admin-rpcs.ts";
import type { ClientAccess } from "./client/client-access.ts";
import { dial } from "./dial.ts";
import { callStream, callUnary, DuplexCalls } from "./grpc-call.ts";
import { ADMIN_TIMEOUT_MS_DEFAULT } from "./limits.ts";
import { OpenCalls } from "./open-calls.ts";
import { loadServices } from "./services.ts";

export interface AdminConnection extends AdminCalls {
  readonly address: string;
  /** Cancels in-flight calls with KvorumError closed, so none keeps the process alive. */
  close(): void;
}

/** Connects lazily at the first call, and reconnects automatically while calls are made. This function never throws. */
export function connectAdmin(address: string, access: ClientAccess = {}): AdminConnection {
  const client = dial(loadServices().Admin, address, access);
  const calls = new OpenCalls();
  const streams = new Map<string, DuplexCalls<unknown, never>>();
  const call = (row: AdminRpc, args: readonly unknown[]): unknown => {
    const { kind, name, attempt, timeoutMs = ADMIN_TIMEOUT_MS_DEFAULT } = row;
    const request = codecOf(row, "request");
    const [argument, givenMs] = request.isEmpty ? [undefined, ...args] : args;
    const what = {
      attempt: `${typeof attempt === "string" ? attempt : attempt(argument)} at ${address}`,
      timeoutMs: Number(givenMs ?? (typeof timeoutMs === "number" ? timeoutMs : timeoutMs(argument))),
      calls,
    };
    const start = (...rest: unknown[]) => Reflect.apply(client[name], client, [request.encode(argument), ...rest]);
    const { decode } = codecOf(row, "response");
    if (kind === "duplex") {
      const stream = streams.get(name) ?? new DuplexCalls(() => Reflect.apply(client[name], client, []));
      streams.set(name, stream);
      return stream.call(what, request.encode(argument)).then(decode);
    }
    return kind === "unary" ? callUnary<never>(what, start).then(decode) : callStream(what, start, decode);
  };
  const methods = Object.entries(ADMIN_RPCS).map(([key, row]) => [
    key,
    (...args: unknown[]) => call(row as AdminRpc, args),
  ]);
  return {
    ...(Object.fromEntries(methods) as AdminCalls),
    address,
    close: () => {
      calls.close();
      client.close();
    },
  };
}
