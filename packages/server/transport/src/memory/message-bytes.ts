// Estimates a peer message's wire size without encoding it, for the bandwidth of emulated links.
import type { PeerMessage } from "@kvorum/replica";
import { FRAME_OVERHEAD_BYTES } from "../limits.ts";
import { FIELDS_BYTES } from "../peer-codec/content-bytes.ts";
import { rowOf } from "../peer-codec/peer-messages.ts";

export function messageBytes(message: PeerMessage): number {
  return FRAME_OVERHEAD_BYTES + FIELDS_BYTES + rowOf(message).contentBytes(message);
}
