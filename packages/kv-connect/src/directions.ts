// The way from a database's URL to the gRPC ports, for kvorum's own client: it is given the URL that clients of KV Connect have, and
// asks for this media type where they exchange metadata.
import { DIRECTIONS_TYPE } from "@kvorum/kv";
import { type HttpRequest, headerOf, originOf } from "./http-messages.ts";
import { jsonReply, type Reply } from "./reply.ts";
import type { Target } from "./target.ts";

export function asksForDirections(request: HttpRequest): boolean {
  return headerOf(request, "accept") === DIRECTIONS_TYPE;
}

/** @param grpc host:port of each datacenter */
export function directionsReply(
  { region, door, database }: Omit<Target, "call">,
  grpc: readonly string[],
  request: HttpRequest,
): Reply {
  // Both ports of a node have TLS, or neither.
  const tls = originOf(request).startsWith("https:") ? { tls: true } : {};
  return { ...jsonReply({ grpc, ...tls, region, consistency: door, database }), contentType: DIRECTIONS_TYPE };
}
