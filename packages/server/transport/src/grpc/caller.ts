// The caller and its emulated link, read from a call's metadata.
import type { Metadata, ServerUnaryCall } from "@grpc/grpc-js";
import { findBearer } from "@kvorum/access";
import { parseRegion, type Region } from "@kvorum/base";
import { type ClientContext, type ClientSource, findTraceContext, type TraceContext } from "@kvorum/kv";
import {
  AUTHORIZATION_KEY,
  CLIENT_HISTORY_KEY,
  CLIENT_REGION_KEY,
  CLUSTER_KEY,
  DATACENTER_KEY,
} from "@kvorum/protocol";
import type { ClientLink, ClientMessage, EmulatedWan } from "../emulated-wan/emulated-wan.ts";

/** The same for unary calls, watches and sessions. */
export interface Caller {
  /** Accompanies each of the call's operations. */
  readonly context: ClientContext;
  readonly link: ClientLink;
  /** The gRPC deadline, in ms since 1970; infinite if the call has none. */
  readonly deadlineAtMs: number;
  /** The call's trace. Each operation of a session has its own. */
  readonly trace?: TraceContext | undefined;
}

export type Call = Pick<ServerUnaryCall<unknown, unknown>, "metadata" | "cancelled" | "getDeadline">;

/** The link of a client that names no region, which is treated as local. */
const BESIDE: ClientLink = {
  receive: (message: ClientMessage) => message.deliver(),
  send: (message: ClientMessage) => message.deliver(),
};

/** @throws KvorumError invalid_argument — the client region is invalid, or has no link settings in the topology */
export function callerFrom(
  call: Call,
  source: ClientSource,
  here: { readonly region: Region; readonly emulatedWan: Pick<EmulatedWan, "openClientLink"> },
): Caller {
  const { metadata } = call;
  const [regionText] = metadata.get(CLIENT_REGION_KEY);
  const clientRegion = regionText === undefined ? here.region : parseRegion(regionText.toString());
  const history = metadata.get(CLIENT_HISTORY_KEY)[0]?.toString();
  return {
    // grpc-js sets `cancelled` when the stream closes for any reason, including its deadline.
    context: { clientRegion, source, token: tokenFrom(metadata), history, isConnected: () => !call.cancelled },
    link: regionText === undefined ? BESIDE : here.emulatedWan.openClientLink(clientRegion),
    deadlineAtMs: Number(call.getDeadline()),
    trace: findTraceContext(metadata.get("traceparent")[0]?.toString()),
  };
}

export function tokenFrom(metadata: Metadata): string | undefined {
  return findBearer(metadata.get(AUTHORIZATION_KEY)[0]?.toString());
}

/** A peer's claimed identity. */
export function peerFrom(metadata: Metadata): { readonly cluster: string; readonly datacenter: string } {
  const named = (key: string): string => metadata.get(key)[0]?.toString() ?? "";
  return { cluster: named(CLUSTER_KEY), datacenter: named(DATACENTER_KEY) };
}

/** Resolves when a request of this size has crossed the caller's link; never if the link is cut. */
export function arrival(link: ClientLink, sizeBytes: number): Promise<void> {
  return new Promise((deliver) => link.receive({ sizeBytes, deliver }));
}

/** Resolves when a response of this size has crossed the caller's link; never if the link is cut. */
export function departure(link: ClientLink, sizeBytes: number, workedMs = 0): Promise<void> {
  return new Promise((deliver) => link.send({ sizeBytes, workedMs, deliver }));
}
