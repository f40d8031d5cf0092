// Samples each replica's lag during the load at a fixed interval, and keeps the worst value of each time bucket.

import type { DatacenterId } from "@kvorum/base";
import { type Cluster, ClusterPoller, type PolledCluster, type PolledStatus } from "@kvorum/cluster";
import { type ReplicaPoint, SAMPLE_MS_LIVE, SAMPLE_MS_SIM, type Series } from "@kvorum/report";
import { intervalIn, type RunPlan } from "../run-plan.ts";
import { MachineUsage } from "./machine-usage.ts";
import type { ReplicaRecord } from "./replica-record.ts";
import { WorstPoints } from "./worst-points.ts";

export interface ClusterSamplerOptions {
  readonly cluster: PolledCluster & Pick<Cluster, "mode">;
  readonly plan: RunPlan;
  /** Live nodes report at different moments, so their positions at one moment are looked up in their journals. */
  readonly journals?: readonly ReplicaRecord[];
}

export class ClusterSampler {
  readonly machines: MachineUsage;
  readonly #options: ClusterSamplerOptions;
  readonly #statusPoller: ClusterPoller;
  readonly #replicas = new Map<DatacenterId, WorstPoints<ReplicaPoint>>();

  constructor(options: ClusterSamplerOptions) {
    this.#options = options;
    this.machines = new MachineUsage(options.cluster.nodes, options.plan);
    this.#statusPoller = new ClusterPoller(options.cluster);
    for (const { datacenter } of options.cluster.nodes) {
      this.#replicas.set(datacenter, new WorstPoints(options.plan, worstReplica));
    }
  }

  get replicas(): Series["replicas"] {
    return [...this.#replicas].map(([datacenter, { points }]) => ({ datacenter, points }));
  }

  /** Samples until the signal. Never rejects. @param originAtMs the points count from here, by the cluster's clock */
  async run(originAtMs: number, signal: AbortSignal): Promise<void> {
    const { clock, mode } = this.#options.cluster;
    const everyMs = intervalIn(this.#options.plan, mode === "live" ? SAMPLE_MS_LIVE : SAMPLE_MS_SIM);
    while (!signal.aborted) {
      const startedAtMs = clock.nowMs();
      // Rounded, or a floating-point error puts a sample on a boundary into the interval before it.
      this.#note(await this.#statusPoller.poll(), Math.round(startedAtMs - originAtMs), startedAtMs);
      await clock.sleepUntil(startedAtMs + everyMs, signal);
    }
  }

  #note(polled: PolledStatus, atMs: number, clockMs: number): void {
    const appliedIndexes = new Map(
      this.#options.journals
        ?.filter((journal) => journal.reaches(clockMs))
        .map((journal) => [journal.datacenter, journal.positionBefore("applied", clockMs).index]),
    );
    for (const [datacenter, series] of this.#replicas) {
      series.note(replicaPoint(polled, datacenter, atMs, appliedIndexes));
    }
    this.machines.sample(atMs, polled.statuses);
  }
}

/** Lag behind the leader's commit index; without a leader, behind the replica's own. */
function replicaPoint(
  { statuses, leader }: PolledStatus,
  datacenter: DatacenterId,
  atMs: number,
  appliedIndexes: ReadonlyMap<DatacenterId, number>,
): ReplicaPoint {
  const status = statuses.get(datacenter);
  if (status === undefined) {
    return { atMs, lagEntries: null, freshnessAgeMs: null, role: null };
  }
  const leaderIndex = leader && (appliedIndexes.get(leader.datacenter) ?? leader.commitIndex);
  const appliedIndex = appliedIndexes.get(datacenter) ?? status.appliedIndex;
  const lagEntries = leaderIndex === null ? status.lagEntries : Math.max(0, leaderIndex - appliedIndex);
  return { atMs, lagEntries, freshnessAgeMs: status.freshnessAgeMs, role: status.role };
}

/** Keeps the latest role: the previous point has the earlier one. */
export function worstReplica(earlier: ReplicaPoint, later: ReplicaPoint): ReplicaPoint {
  return {
    atMs: earlier.atMs,
    lagEntries: largerOf(earlier.lagEntries, later.lagEntries),
    freshnessAgeMs: largerOf(earlier.freshnessAgeMs, later.freshnessAgeMs),
    role: later.role ?? earlier.role,
  };
}

/** The larger of two values, either of which may be unknown. */
function largerOf(one: number | null, other: number | null): number | null {
  return one === null || other === null ? (one ?? other) : Math.max(one, other);
}
