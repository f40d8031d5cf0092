// The trace of one write or stale read across all participants: a column per place, time downwards.

export type SpaceTimeWhat =
  "sent" | "appended" | "flushed" | "committed" | "received" | "applied" | "acknowledged" | "read" | "answered";

export interface SpaceTimeStep {
  /** A client's name, or a datacenter. */
  readonly place: string;
  readonly what: SpaceTimeWhat;
  readonly atMs: number;
}

export interface SpaceTime {
  readonly title: string;
  /** The caption. */
  readonly sentence: string;
  /** In the order in which they are drawn: client, leader, other voters, learners by region. */
  readonly places: readonly string[];
  readonly steps: readonly SpaceTimeStep[];
  /** Causal arrows, as pairs of indexes into `steps`. */
  readonly arrows: readonly (readonly [number, number])[];
}
