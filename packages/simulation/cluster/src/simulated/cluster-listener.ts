// Hooks through which the simulator traces a cluster and checks its invariants.
import type { DatacenterId } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { MessagePart, PeerMessage } from "@kvorum/replica";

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
