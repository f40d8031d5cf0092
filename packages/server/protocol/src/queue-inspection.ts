// Admin.InspectQueue: its domain types and their protobuf messages.
import type { DatacenterId } from "@kvorum/base";
import type { QueueContents } from "@kvorum/kv";
import type { InspectQueueResponse } from "./gen/admin.ts";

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

export function queueInspectionFromMessage(response: InspectQueueResponse): QueueInspection {
  const { ready, delayed, inFlight, messages, ...source } = response;
  return {
    ...source,
    counts: { ready, delayed, inFlight },
    messages: messages.map(({ inFlight: isInFlight, ...message }) => {
      const waiting = message.dueAtMs <= source.readAtMs ? "ready" : "delayed";
      return { ...message, state: isInFlight ? "inFlight" : waiting };
    }),
  };
}
