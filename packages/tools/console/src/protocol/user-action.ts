// The user's actions as plain data. They are sent to the server or the worker, and stored in playground links.
import type { FaultAction } from "@kvorum/cluster";

/** One of the page's two clients. */
export type ClientName = "a" | "b";

export type ReadLevel = "strong" | "session" | "eventual";

export interface Reader {
  readonly client: ClientName;
  readonly region: string;
  readonly consistency: ReadLevel;
}

/** Keys and values are as typed: JSON, or a bare string. */
export type UserAction =
  | {
      readonly kind: "set";
      readonly client: ClientName;
      readonly region: string;
      readonly key: string;
      readonly value: string;
      /** Reads the key as soon as the write is acknowledged. On the cluster's clock, so a slow page does not delay it. */
      readonly reader?: Reader;
    }
  | { readonly kind: "delete"; readonly client: ClientName; readonly region: string; readonly key: string }
  | ({ readonly kind: "get"; readonly key: string } & Reader)
  /** Enqueues a message. The other client receives messages after `listen`. */
  | { readonly kind: "enqueue"; readonly client: ClientName; readonly region: string; readonly value: string }
  | { readonly kind: "listen"; readonly client: ClientName; readonly region: string }
  /** Closes both clients, so that their next operations start new sessions. */
  | { readonly kind: "new_sessions" }
  /** Makes the scene show this key's value in every region; null: no key. */
  | { readonly kind: "watch"; readonly key: string | null }
  /** Also failovers, planned and forced. */
  | { readonly kind: "fault"; readonly action: FaultAction }
  /** Starts a minute of light traffic in every region. */
  | { readonly kind: "traffic" }
  /** A scenario in YAML. */
  | { readonly kind: "run"; readonly scenario: string }
  | { readonly kind: "stop_run" };

/** An action with a unique id and its time on the cluster's clock, in ms since the start. */
export interface TimedAction {
  readonly id: number;
  readonly atMs: number;
  readonly act: UserAction;
  /** The console's page that sent it. Absent in the playground, which has only one. */
  readonly pageId?: string;
}
