// The user's actions as plain data. They are sent to the server or the worker, and stored in playground links.
import type { FaultAction } from "@kvorum/cluster";

/** One of the two that stand side by side. */
export type ClientName = "a" | "b";

export type ReadLevel = "strong" | "session" | "eventual";

/** Keys and values are as people type them: JSON, or a plain word that stands for itself. */
export type UserAction =
  | {
      readonly kind: "set";
      readonly client: ClientName;
      readonly region: string;
      readonly key: string;
      readonly value: string;
    }
  | { readonly kind: "delete"; readonly client: ClientName; readonly region: string; readonly key: string }
  | {
      readonly kind: "get";
      readonly client: ClientName;
      readonly region: string;
      readonly key: string;
      readonly consistency: ReadLevel;
    }
  /** A message into the queue; the other client listens to it from `listen` on. */
  | { readonly kind: "enqueue"; readonly client: ClientName; readonly region: string; readonly value: string }
  | { readonly kind: "listen"; readonly client: ClientName; readonly region: string }
  /** From now on the scene shows what every region has under this key; null: no key. */
  | { readonly kind: "watch"; readonly key: string | null }
  /** Also failovers, planned and forced. */
  | { readonly kind: "fault"; readonly action: FaultAction }
  /** A scenario in YAML. */
  | { readonly kind: "run"; readonly scenario: string }
  | { readonly kind: "stop_run" };

/** An act, and when it was done on the cluster's clock, in ms since the world began. Its number tells it from others. */
export interface TimedAction {
  readonly id: number;
  readonly atMs: number;
  readonly act: UserAction;
}
