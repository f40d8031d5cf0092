// Translation to peer protocol version 2.
import type { Operation } from "@kvorum/kv";
import type { PeerMessage } from "@kvorum/replica";

/** A forwarded write keeps the times of its client's clock, and a read returns no expiries. */
export function toVersion2(message: PeerMessage): PeerMessage {
  if (message.kind === "heartbeat") {
    return { ...message, acceptsBatches: false };
  }
  return message.kind === "forward_request" ? { ...message, operation: withoutOptions(message.operation) } : message;
}

function withoutOptions(operation: Operation): Operation {
  if (operation.kind === "commit") {
    const { timesFromMs: _timesFromMs, ...commit } = operation;
    return commit;
  }
  if (operation.kind === "read") {
    const { withExpiry: _withExpiry, ...read } = operation;
    return read;
  }
  return operation;
}
