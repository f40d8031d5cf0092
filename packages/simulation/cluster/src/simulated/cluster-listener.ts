// Hooks that report a simulated cluster's events and traffic, for traces, invariant checks and the playground.
import type { DatacenterId } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { FlowKind } from "@kvorum/measurements";
import type { MessagePart, PeerMessage } from "@kvorum/replica";

/** A message, or a part of a large one. `from` and `to` each name a datacenter, or a client's region. */
export interface SimMessage {
  readonly kind: FlowKind;
  readonly from: string;
  readonly to: string;
}

export interface TrafficObserver {
  /** @param arrivesAtMs null if the message is dropped. A message in flight is also lost if its process dies. */
  sent(message: SimMessage, sentAtMs: number, arrivesAtMs: number | null): void;
  /** Called before the message is handled. */
  arrived(message: SimMessage, sizeBytes: number, atMs: number): void;
}

export interface ClusterListener {
  /** Whether or not the message will arrive. */
  sent?(from: DatacenterId, to: DatacenterId, message: PeerMessage): void;
  received?(from: DatacenterId, to: DatacenterId, message: PeerMessage | MessagePart): void;
  /** A client sends one attempt of an operation. */
  requested?(client: string, to: DatacenterId, operation: Operation): void;
  /** The response to that attempt reaches the client. */
  responded?(client: string, operation: Operation, outcome: Outcome): void;
  /** A process is about to be killed; its stores are still readable. */
  dying?(datacenter: DatacenterId): void;
  /** A process exits, or cannot start, because of an error. */
  failed?(datacenter: DatacenterId, error: unknown): void;
}
