// Prometheus histograms for docs/reference/measurements.md. They are cumulative over the node's lifetime, whereas
// packages/server/measurements is windowed and exact.
import type { ReadVerdict, VerdictObserver } from "@kvorum/measurements";
import type { Registry } from "@prometheus-io/client";
import { DurationBuckets, registerHistogram } from "./duration-buckets.ts";

/**
 * In ms. Datacenters of a region are 0.5 to 3 ms apart and a flush takes 0.1 to 10 ms. Buckets are fine in that range,
 * then coarse up to an outage.
 */
const QUORUM_BUCKETS_MS = [0.25, 0.5, 1, 2, 3, 5, 7.5, 10, 15, 25, 50, 100, 250, 1_000, 5_000];
/**
 * In ms. One-way delays between regions are 5 to 200 ms. Buckets there grow by at most a third, so a doubled lag always
 * changes bucket. Coarse buckets up to a minute cover partitions.
 */
const LAG_BUCKETS_MS = [
  1, 2, 5, 7.5, 10, 15, 20, 30, 40, 50, 60, 75, 100, 125, 150, 200, 250, 350, 500, 1_000, 2_500, 5_000, 15_000, 60_000,
];
/** In ms. The lag buckets, plus a bucket of 0 for fresh reads. */
const STALENESS_BUCKETS_MS = [0, ...LAG_BUCKETS_MS];

type Measured = Pick<
  VerdictObserver,
  "quorum" | "shipLag" | "durableLag" | "replicationLag" | "lagUnknown" | "readChecked"
>;

export class LagMetrics implements Measured {
  readonly #quorum: DurationBuckets;
  readonly #shipLag: DurationBuckets;
  readonly #durableLag: DurationBuckets;
  readonly #replicationLag: DurationBuckets;
  readonly #staleness: DurationBuckets;

  constructor(registry: Registry) {
    const histogram = (name: string, help: string, boundsMs: readonly number[]): DurationBuckets => {
      const buckets = new DurationBuckets(boundsMs);
      registerHistogram(registry, { name: `${name}_seconds`, help, series: [buckets] });
      registerHistogram(registry, { name: `${name}_ms`, help, series: [buckets] });
      return buckets;
    };
    this.#quorum = histogram(
      "kvorum_quorum",
      "Leader: time from appending an entry until it is durable in two datacenters.",
      QUORUM_BUCKETS_MS,
    );
    this.#shipLag = histogram(
      "kvorum_ship_lag",
      "Learner: time from an entry's commit until it is received.",
      LAG_BUCKETS_MS,
    );
    this.#durableLag = histogram(
      "kvorum_durable_lag",
      "Learner: time from an entry's commit until it is flushed.",
      LAG_BUCKETS_MS,
    );
    this.#replicationLag = histogram(
      "kvorum_replication_lag",
      "Learner: time from an entry's commit until it is applied.",
      LAG_BUCKETS_MS,
    );
    this.#staleness = histogram(
      "kvorum_staleness",
      "Staleness of eventual reads: 0 if fresh, else the time since the commit of the first newer version, or an upper bound.",
      STALENESS_BUCKETS_MS,
    );
  }

  quorum(durationMs: number): void {
    this.#quorum.observe(durationMs);
  }

  shipLag(lagMs: number): void {
    this.#shipLag.observe(lagMs);
  }

  durableLag(lagMs: number): void {
    this.#durableLag.observe(lagMs);
  }

  replicationLag(lagMs: number): void {
    this.#replicationLag.observe(lagMs);
  }

  lagUnknown(entries: number, lagMsMax: number): void {
    for (const lag of Number.isNaN(lagMsMax) ? [] : [this.#shipLag, this.#durableLag, this.#replicationLag]) {
      lag.observe(lagMsMax, entries);
    }
  }

  readChecked({ stalenessMs }: Pick<ReadVerdict, "stalenessMs">): void {
    this.#staleness.observe(stalenessMs);
  }
}
