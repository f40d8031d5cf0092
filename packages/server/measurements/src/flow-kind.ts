// Classifies peer messages for traffic metrics, on both emulated and real links.
import type { PeerMessage } from "@kvorum/replica";

/**
 * `request` and `answer` cover clients and forwarding datacenters. An acknowledgement counts with the message it
 * acknowledges.
 */
export type FlowKind = "append" | "ship" | "request" | "answer" | "heartbeat" | "other";

const OF_PEERS: Readonly<Record<Exclude<PeerMessage["kind"], "raft" | "ship_entries">, FlowKind>> = {
  lease_request: "heartbeat",
  lease_grant: "heartbeat",
  epoch_claim: "other",
  epoch_promise: "other",
  epoch_refused: "other",
  epoch_notice: "other",
  heartbeat: "heartbeat",
  ship_pull: "heartbeat",
  ship_credit: "heartbeat",
  ship_stop: "other",
  ship_refused: "other",
  ship_diverged: "other",
  snapshot_offer: "ship",
  snapshot_ask: "ship",
  snapshot_pull: "ship",
  snapshot_chunk: "ship",
  snapshot_gone: "ship",
  forward_request: "request",
  forward_response: "answer",
  forward_inquiry: "other",
  forward_missing: "other",
  ping: "other",
  pong: "other",
};

export function flowKindOf(message: PeerMessage): FlowKind {
  switch (message.kind) {
    case "raft":
      return kindOfRaft(message.message);
    case "ship_entries":
      return message.entries.length > 0 ? "ship" : "heartbeat";
    default:
      return OF_PEERS[message.kind];
  }
}

function kindOfRaft({ kind }: Extract<PeerMessage, { readonly kind: "raft" }>["message"]): FlowKind {
  switch (kind) {
    case "append":
    case "append_response":
      return "append";
    case "heartbeat":
    case "heartbeat_response":
      return "heartbeat";
    default:
      return "other";
  }
}
