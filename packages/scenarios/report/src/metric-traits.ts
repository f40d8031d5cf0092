// What every metric that an expectation can name must say about itself, in its row of metrics.ts. Validation, checks and the mapping of
// built-in scenarios read nothing else about it. The constants are the usual answers of each family.

export interface MetricTraits {
  /**
   * What it has no result without: a region's clients, their eventual reads, a function workload, the visibility probe, a region of
   * learners, a fault, a forced failover, or only the run.
   */
  readonly measuredBy:
    | "clients"
    | "eventual-reads"
    | "functions"
    | "probe"
    | "replicas"
    | "faults"
    | "forced-failovers"
    | "run";
  /** The step of an entry at a replica that ends it; null unless it is a lag. */
  readonly endsAt: "received" | "flushed" | "applied" | null;
  /** Whether a deliberate delay of its region changes it. */
  readonly followsDelay: boolean;
  /** The clocks that give its start and its end. */
  readonly clocks: "one" | "runner-and-node" | "two-nodes";
  /** What a busy machine or a slow disk does to it. A duration that starts at a client's acknowledgement can also shrink. */
  readonly whenSlower: "grows" | "shrinks" | "grows-or-shrinks" | "stays";
  /** The round trips to the primary region that it takes at least. */
  readonly roundTripsMin: number;
  /**
   * The most flushes that it waits for. Each replica on its path may first have to finish the flush in flight: the voters do so at
   * the same time, and a region's relay and its sibling one after the other. Other durations, such as an election, count as the latter.
   */
  readonly flushWaits: number;
}

export const RUN_COUNT: MetricTraits = {
  measuredBy: "run",
  endsAt: null,
  followsDelay: false,
  clocks: "one",
  whenSlower: "stays",
  roundTripsMin: 0,
  flushWaits: 0,
};
export const CLIENT_COUNT: MetricTraits = { ...RUN_COUNT, measuredBy: "clients" };
export const FUNCTION_COUNT: MetricTraits = { ...RUN_COUNT, measuredBy: "functions" };
/** A count of the eventual reads that a delay can make stale. */
export const READ_COUNT: MetricTraits = { ...CLIENT_COUNT, followsDelay: true };
export const STALE_COUNT: MetricTraits = { ...READ_COUNT, measuredBy: "eventual-reads", whenSlower: "grows" };
export const EXPOSURE: MetricTraits = { ...RUN_COUNT, measuredBy: "replicas", whenSlower: "grows" };
export const PEAK_EXPOSURE: MetricTraits = { ...EXPOSURE, measuredBy: "faults" };

export const RUN_DURATION: MetricTraits = { ...RUN_COUNT, whenSlower: "grows", flushWaits: 4 };
export const LATENCY: MetricTraits = { ...RUN_DURATION, measuredBy: "clients" };
export const FROM_ACKNOWLEDGEMENT: MetricTraits = { ...LATENCY, whenSlower: "grows-or-shrinks" };
/** From a commit at the leader until a moment at another node. */
export const AGE: MetricTraits = { ...RUN_DURATION, measuredBy: "replicas", clocks: "two-nodes" };
export const LAG: MetricTraits = { ...AGE, endsAt: "applied", followsDelay: true, roundTripsMin: 0.5 };
export const RECOVERY: MetricTraits = { ...LAG, measuredBy: "faults", roundTripsMin: 0 };
export const CERTIFICATE_AGE: MetricTraits = { ...RUN_DURATION, measuredBy: "forced-failovers" };
