// The page's connection to a cluster controller, which runs in a worker or in the console's server.
import type { Topology, TopologyInput } from "@kvorum/wan";
import type { SavedLesson } from "./saved-lesson.ts";
import type { ClusterSettings, Update } from "./update.ts";
import type { TimedAction, UserAction } from "./user-action.ts";

/** Everything needed to reproduce a playground state. This is the content of a link. */
export interface Moment {
  /** A preset or a list of regions, as `--topology` takes them, or a custom topology. */
  readonly topology: string | TopologyInput | Topology;
  readonly seed: number;
  /** Absent: the defaults. */
  readonly settings?: ClusterSettings;
  readonly acts: readonly TimedAction[];
  readonly atMs: number;
  /** Cluster time per real time, now or when playback resumes. Absent: the page's. */
  readonly speed?: number;
  /** Absent: paused. */
  readonly isPlaying?: boolean;
  readonly lesson?: SavedLesson;
}

export type Command =
  | { readonly kind: "act"; readonly act: UserAction }
  /** The remaining commands are for the playground: a live cluster's clock cannot be controlled. */
  | { readonly kind: "speed"; readonly speed: number }
  /** Advances to the next message arrival. */
  | { readonly kind: "step" }
  /** Seeks backward or forward. An action there starts a new timeline. */
  | { readonly kind: "go"; readonly atMs: number }
  | { readonly kind: "open"; readonly moment: Moment };

export interface Channel {
  /** Tells this page's actions from those of other pages on the same controller. */
  readonly pageId?: string;
  /** The result arrives as updates. */
  send(command: Command): void;
  /** Delivers the history first, then new updates. @returns a function that unsubscribes */
  listen(onUpdates: (updates: readonly Update[]) => void): () => void;
}
