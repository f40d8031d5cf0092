// Admin.InspectQueue: its domain types and their protobuf messages.
import { type DatacenterId, parseDatacenterId } from "@kvorum/base";
import type { QueueContents } from "@kvorum/kv";
import type { InspectQueueResponse, InspectQueueResponse__Output } from "./gen/kvorum/v1/InspectQueueResponse.ts";
import { plainBytes } from "./key-message.ts";
import { versionstampFromMessage } from "./versionstamp-message.ts";

export interface QueueQuery {
  readonly database: string;
  readonly messagesMax: number;
  /** If set, a non-leader fails with `not_leader`, without scanning. */
  readonly leaderOnly: boolean;
}

/** A database's queue in the applied state of one replica. */
export interface QueueInspection extends QueueContents {
  readonly datacenter: DatacenterId;
  readonly isLeader: boolean;
  readonly epoch: number;
  readonly appliedIndex: number;
  /** The node's wall clock, which separates ready from delayed messages. */
  readonly readAtMs: number;
}

export function queueInspectionToMessage({ counts, messages, ...source }: QueueInspection): InspectQueueResponse {
  return {
    ...source,
    ...counts,
    messages: messages.map(({ state, ...message }) => ({ ...message, inFlight: state === "inFlight" })),
  };
}

export function queueInspectionFromMessage(response: InspectQueueResponse__Output): QueueInspection {
  const { ready, delayed, inFlight, messages, ...source } = response;
  return {
    ...source,
    datacenter: parseDatacenterId(source.datacenter),
    counts: { ready, delayed, inFlight },
    messages: messages.map(({ inFlight: isInFlight, ...message }) => {
      const waiting = message.dueAtMs <= source.readAtMs ? "ready" : "delayed";
      return {
        ...message,
        state: isInFlight ? "inFlight" : waiting,
        versionstamp: versionstampFromMessage(message.versionstamp, "messages.versionstamp"),
        payload: plainBytes(message.payload),
      };
    }),
  };
}
