// Protocol negotiation: both ends of a stream advertise their highest version in its metadata, and use the lower one.
import type { Metadata } from "@grpc/grpc-js";
import { PROTOCOL_VERSION, PROTOCOL_VERSION_MIN } from "@kvorum/replica";

const PROTOCOL_VERSION_KEY = "kvorum-peer-protocol";

export function advertiseVersion(metadata: Metadata): void {
  metadata.set(PROTOCOL_VERSION_KEY, String(PROTOCOL_VERSION));
}

export function negotiateVersion(peerMetadata: Metadata): number {
  const advertised = Number(peerMetadata.get(PROTOCOL_VERSION_KEY)[0]);
  const isValid = Number.isInteger(advertised) && advertised >= PROTOCOL_VERSION_MIN;
  return isValid ? Math.min(advertised, PROTOCOL_VERSION) : PROTOCOL_VERSION_MIN;
}
