// The page's connection to a cluster controller, which runs in a worker or in the console's server.
import type { Topology, TopologyInput } from "@kvorum/wan";
import type { ClusterSettings, Update } from "./update.ts";
import type { TimedAction, UserAction } from "./user-action.ts";

/** A moment of a playground, and all that it takes to come there again. It is what a link holds. */
export interface Moment {
  /** The name of a preset, or a topology of one's own. */
  readonly topology: string | TopologyInput | Topology;
  readonly seed: number;
  /** Absent: the usual ones. */
  readonly settings?: ClusterSettings;
  readonly acts: readonly TimedAction[];
  readonly atMs: number;
}

export type Command =
  | { readonly kind: "act"; readonly act: UserAction }
  /** The rest is for a playground; a running cluster's time is nobody's. */
  | { readonly kind: "speed"; readonly speed: number }
  /** To the next message that arrives. */
  | { readonly kind: "step" }
  /** Back or forward. What is done there begins a new future. */
  | { readonly kind: "go"; readonly atMs: number }
  | { readonly kind: "open"; readonly moment: Moment };

export interface Channel {
  /** The result arrives as updates. */
  send(command: Command): void;
  /** Begins with all that there is to know until now. @returns ends it */
  listen(onUpdates: (updates: readonly Update[]) => void): () => void;
}
