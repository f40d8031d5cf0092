// The caller and its emulated link, read from a call's metadata.
import type { Metadata } from "@grpc/grpc-js";
import { findBearer } from "@kvorum/access";
import { parseRegion, type Region } from "@kvorum/base";
import { findTraceContext, type TraceContext } from "@kvorum/kv";
import {
  AUTHORIZATION_KEY,
  CLIENT_HISTORY_KEY,
  CLIENT_REGION_KEY,
  CLUSTER_KEY,
  DATACENTER_KEY,
} from "@kvorum/protocol";
import type { ClientLink, ClientMessage, EmulatedWan } from "../emulated-wan/emulated-wan.ts";

export interface Caller {
  readonly region: Region;
  readonly link: ClientLink;
  readonly token: string | undefined;
  /** The history that the client has used. */
  readonly history?: string | undefined;
  /** The call's trace. Each operation of a session has its own. */
  readonly trace?: TraceContext | undefined;
}

/** The link of a client that names no region, which is treated as local. */
const BESIDE: ClientLink = {
  receive: (message: ClientMessage) => message.deliver(),
  send: (message: ClientMessage) => message.deliver(),
};

/** @throws KvorumError invalid_argument — the client region is invalid, or has no link settings in the topology */
export function callerFrom(
  metadata: Metadata,
  here: { readonly region: Region; readonly emulatedWan: Pick<EmulatedWan, "openClientLink"> },
): Caller {
  const token = tokenFrom(metadata);
  const trace = findTraceContext(metadata.get("traceparent")[0]?.toString());
  const history = metadata.get(CLIENT_HISTORY_KEY)[0]?.toString();
  const [text] = metadata.get(CLIENT_REGION_KEY);
  if (text === undefined) {
    return { region: here.region, link: BESIDE, token, history, trace };
  }
  const region = parseRegion(text.toString());
  return { region, link: here.emulatedWan.openClientLink(region), token, history, trace };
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
