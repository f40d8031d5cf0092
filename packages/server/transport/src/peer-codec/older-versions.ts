// Translation to and from peer protocol versions 1 to 6. Replicas use only the current messages; the codecs read all versions.

import type { Operation } from "@kvorum/kv";
import { withoutAttempts } from "@kvorum/protocol";
import type { PeerHeartbeat, PeerMessage } from "@kvorum/replica";
import { EMPTY_HEARTBEAT } from "./control-codec.ts";

/** Version 1 sends an inquiry about a forwarded operation as a ping whose id is the request id plus this. */
const INQUIRY_PING_ID_MIN = 2 ** 40;
/** Version 1 reports a full disk as a ping with this id. */
const DISK_FULL_PING_ID = 2 ** 47;

/** Messages with the same effect, all of which a version 1 peer can decode. */
export function toVersion1(current: PeerMessage): readonly PeerMessage[] {
  const message = toVersion5(toVersion6(current));
  switch (message.kind) {
    case "raft": {
      const { commits, ...raft } = message;
      return commits === undefined ? [raft] : [{ kind: "commit_times", ...commits }, raft];
    }
    case "heartbeat":
      return splitHeartbeat(message);
    case "ship_credit":
      return [{ ...message, isIdle: false }];
    case "forward_request": {
      const { tokenId: _tokenId, ...operation } = message.operation;
      return [{ ...message, operation }];
    }
    case "forward_inquiry":
      return [{ kind: "ping", pingId: INQUIRY_PING_ID_MIN + message.requestId }];
    case "forward_missing":
      return [{ kind: "pong", pingId: INQUIRY_PING_ID_MIN + message.requestId }];
    default:
      return [message];
  }
}

/** Applies to every stream: a current peer also sends version 1 until the negotiation completes. */
export function fromVersion1(message: PeerMessage): PeerMessage {
  if ((message.kind !== "ping" && message.kind !== "pong") || message.pingId < INQUIRY_PING_ID_MIN) {
    return message;
  }
  if (message.kind === "ping" && message.pingId === DISK_FULL_PING_ID) {
    return { ...EMPTY_HEARTBEAT, isDiskFull: true };
  }
  const requestId = message.pingId - INQUIRY_PING_ID_MIN;
  return { kind: message.kind === "ping" ? "forward_inquiry" : "forward_missing", requestId };
}

function splitHeartbeat({ digest, announcement, isDiskFull }: PeerHeartbeat): readonly PeerMessage[] {
  const messages: PeerMessage[] = [];
  if (announcement !== null) {
    messages.push({ kind: "epoch_notice", ...announcement });
  }
  if (digest !== null) {
    messages.push({ ...EMPTY_HEARTBEAT, digest });
  }
  if (isDiskFull) {
    messages.push({ kind: "ping", pingId: DISK_FULL_PING_ID });
  }
  return messages;
}

/** Messages that a peer of this version can decode, except that version 1 needs `toVersion1` too. */
export function toVersion(version: number, current: PeerMessage): PeerMessage {
  const inVersion6 = version <= 6 ? toVersion6(current) : current;
  const message = version <= 5 ? toVersion5(inVersion6) : inVersion6;
  if (version <= 3 && message.kind === "forward_inquiry") {
    // Such a leader cannot cancel a take: a message that it leases is redelivered.
    return { kind: "forward_inquiry", requestId: message.requestId };
  }
  return version <= 2 ? toVersion2(message) : message;
}

/** A listener then neither numbers its attempts nor runs a message alone. */
function toVersion6(message: PeerMessage): PeerMessage {
  return message.kind === "forward_response" ? { ...message, outcome: withoutAttempts(message.outcome) } : message;
}

/** Voters exchange no timestamps, and a learner ignores a proof whose age is negative. An age of 0 is a weaker proof. */
function toVersion5(message: PeerMessage): PeerMessage {
  if (message.kind === "raft") {
    const { askedAtMs: _askedAtMs, age: _age, ...raft } = message;
    return raft;
  }
  return message.kind === "ship_entries" && message.completeAgeMs < 0 ? { ...message, completeAgeMs: 0 } : message;
}

/** A forwarded write keeps the times of its client's clock, and a read returns no expiries. */
function toVersion2(message: PeerMessage): PeerMessage {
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
