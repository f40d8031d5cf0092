// What goes over the emulated links, told as it happens.
import type { FlowKind } from "@kvorum/measurements";

/** A message, or a part of a large one. Ends are datacenters, and regions for the clients in them. */
export interface EmulatedMessage {
  readonly kind: FlowKind;
  readonly from: string;
  readonly to: string;
}

export interface TrafficObserver {
  /** @param arrivesAtMs null: it is lost on the way. Also lost is what a process dies under. */
  sent(message: EmulatedMessage, sentAtMs: number, arrivesAtMs: number | null): void;
  /** Before anything comes of it. */
  arrived(message: EmulatedMessage, sizeBytes: number, atMs: number): void;
}
