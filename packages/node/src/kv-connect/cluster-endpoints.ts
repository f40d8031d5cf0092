// Lets kvorum's SDK discover the gRPC ports from a KV Connect URL, by requesting this media type from the metadata
// endpoint.
import { DISCOVERY_MEDIA_TYPE } from "@kvorum/kv";
import { type HttpRequest, headerOf, originOf } from "./http-messages.ts";
import { jsonReply, type Reply } from "./reply.ts";
import type { Target } from "./target.ts";

export function requestsEndpoints(request: HttpRequest): boolean {
  return headerOf(request, "accept") === DISCOVERY_MEDIA_TYPE;
}

/** @param grpc host:port of each datacenter */
export function endpointsReply(
  { region, door, database }: Omit<Target, "call">,
  grpc: readonly string[],
  request: HttpRequest,
): Reply {
  // TLS is enabled on both ports of a node, or on neither.
  const tls = originOf(request).startsWith("https:") ? { tls: true } : {};
  return { ...jsonReply({ grpc, ...tls, region, consistency: door, database }), contentType: DISCOVERY_MEDIA_TYPE };
}
