// The load that a scenario asks for in any interval, by arithmetic.
import { sumOf } from "@kvorum/base";
import { QUEUE_HANDLERS_MAX } from "@kvorum/kv";
import {
  ACTION_KIND,
  expectedArrivals,
  type KvAction,
  type KvWorkload,
  kvKind,
  type OperationKind,
  RateCurve,
  type RunPlan,
  type Scenario,
  sharesOf,
  sizesFrom,
  type Workload,
  workloadNamesOf,
} from "@kvorum/scenario/internals";
import { DELIVERY_ROUND_TRIPS_MS } from "./limits.ts";
import type { Interval, Stream } from "./sample.ts";

/** One action of one workload's mix. */
export interface Activity {
  readonly workload: KvWorkload;
  readonly action: KvAction;
  readonly kind: OperationKind;
  readonly stream: Stream;
  readonly isWrite: boolean;
  /** The mean size of the value that it writes. */
  readonly valueBytes: number;
  readonly countIn: (interval: Interval) => number;
}

/** Whether it reads with a staleness bound. */
export function isBounded({ kind, workload }: Activity): boolean {
  return kind === "boundedRead" || (kind === "list" && workload.listConsistency === "bounded");
}

/** What the writes of a queue or watch workload cause at its listeners or watchers. */
export interface Delivery {
  /** The position of the workload. */
  readonly position: number;
  readonly stream: Stream;
  readonly perWrite: number;
  /** The listeners may be too few at the peak rate. Messages would then pile up in skipped time, which no window shows. */
  readonly mayPileUp: boolean;
}

export class Demand {
  /** A queue or watch workload appears as the writes that it makes. */
  readonly workloads: readonly KvWorkload[];
  /** In the order of the workloads. */
  readonly curves: readonly RateCurve[];
  readonly activities: readonly Activity[];
  readonly writes: readonly Activity[];
  readonly deliveries: readonly Delivery[];
  readonly #probes: Readonly<Record<"availability" | "timeToVisible", RateCurve>>;

  /** Precondition: all workloads of the scenario can be sampled. */
  constructor(scenario: Scenario, { phases }: RunPlan, primaryRegion: string) {
    const { workloads, probes } = scenario;
    const names = workloadNamesOf(scenario);
    this.workloads = workloads.map((it, i) => (it.kind === "kv" ? it : writesOf(it, names[i], primaryRegion)));
    this.deliveries = workloads.flatMap((workload, position) => deliveryOf(workload, position, phases) ?? []);
    const withCurves = this.workloads.map((workload) => ({ workload, curve: new RateCurve(workload, phases) }));
    this.curves = withCurves.map(({ curve }) => curve);
    this.activities = withCurves.flatMap(({ workload, curve }) => activitiesOf(workload, curve));
    this.writes = this.activities.filter(({ isWrite }) => isWrite);
    const probeCurve = (ratePerSecond: number, probed: RunPlan["phases"]): RateCurve =>
      new RateCurve(
        { ratePerSecond, arrivals: "fixed" },
        probed.map((phase) => ({ ...phase, load: 1 })),
      );
    this.#probes = {
      availability: probeCurve(1e3 / (probes.availability?.everyMs ?? Infinity), phases),
      timeToVisible: probeCurve(
        probes.timeToVisible?.ratePerSecond ?? 0,
        phases.filter(({ kind, recorded }) => (probes.timeToVisible?.windowMs === null ? recorded : kind === "probe")),
      ),
    };
  }

  countOf(stream: Stream, interval: Interval): number {
    return sumOf(this.activities, (activity) => (activity.stream === stream ? activity.countIn(interval) : 0));
  }

  visibilityProbesIn(interval: Interval): number {
    return this.#probes.timeToVisible.countIn(interval);
  }

  probeWritesIn(interval: Interval): number {
    return this.visibilityProbesIn(interval) + this.#probes.availability.countIn(interval);
  }

  /** Includes the writes of probes. */
  writesIn(interval: Interval): number {
    return sumOf(this.writes, ({ countIn }) => countIn(interval)) + this.probeWritesIn(interval);
  }

  valueBytesIn(interval: Interval): number {
    return sumOf(this.writes, ({ countIn, valueBytes }) => countIn(interval) * valueBytes);
  }
}

/** The size of these writes, and the entries that a queue adds to take and finish a message, are measured as overhead. */
function writesOf(workload: Workload, name: string | undefined, primaryRegion: string): KvWorkload {
  const { clients, phases, ratePerSecond, ramp, rampRepeatsEvery, arrivals } = workload;
  const isWatch = workload.kind === "watch";
  const clientRegion = isWatch ? (workload.writerRegion ?? primaryRegion) : workload.clientRegion;
  const writes = kvKind.schema.parse({
    clientRegion,
    ratePerSecond: 1,
    mix: { write: 100 },
    keys: { prefix: name, count: isWatch ? workload.keys : 1 },
    valueSizeBytes: 1,
  });
  return { ...writes, clientRegion, clients, phases, ratePerSecond, ramp, rampRepeatsEvery, arrivals };
}

function deliveryOf(workload: Workload, position: number, phases: RunPlan["phases"]): Delivery | null {
  if (workload.kind === "watch") {
    return { position, stream: `${workload.clientRegion} watch`, perWrite: workload.clients, mayPileUp: false };
  }
  if (workload.kind !== "queue") {
    return null;
  }
  const { listenerRegion = workload.clientRegion, listeners, handlingMs } = workload;
  const busyHandlers = (expectedArrivals(workload, phases).perSecondMax * (handlingMs + DELIVERY_ROUND_TRIPS_MS)) / 1e3;
  // The number of busy handlers is Poisson distributed.
  const mayPileUp = busyHandlers + 3 * Math.sqrt(busyHandlers) > listeners * QUEUE_HANDLERS_MAX;
  return { position, stream: `${listenerRegion} queueDelivery`, perWrite: 1, mayPileUp };
}

function activitiesOf(workload: KvWorkload, curve: RateCurve): readonly Activity[] {
  const { min, max } = sizesFrom(workload.valueSizeBytes);
  const shares = Object.entries(sharesOf(workload)) as [KvAction, number][];
  return shares
    .filter(([, percent]) => percent > 0)
    .map(([action, percent]) => {
      const kind = ACTION_KIND[action];
      const isWrite = kind === "write" || kind === "transaction";
      return {
        workload,
        action,
        kind,
        stream: `${workload.clientRegion} ${kind}`,
        isWrite,
        valueBytes: isWrite && action !== "delete" ? (min + max) / 2 : 0,
        countIn: (interval) => (curve.countIn(interval) * percent) / 100,
      };
    });
}
