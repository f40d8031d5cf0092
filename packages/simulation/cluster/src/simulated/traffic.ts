// Reports traffic on the emulated links as it happens.
import type { FlowKind } from "@kvorum/measurements";

/** A message, or a part of a large one. Ends are datacenters, and regions for the clients in them. */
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
