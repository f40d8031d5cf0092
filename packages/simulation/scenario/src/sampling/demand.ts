// The load that a scenario asks for in any interval, by arithmetic.
import { sumOf } from "@kvorum/base";
import type { OperationKind } from "../recording/operation-kind.ts";
import type { RunPlan } from "../schema/run-plan.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import { RateCurve } from "../workload/arrivals.ts";
import type { KvWorkload } from "../workload/kinds/kv.ts";
import { ACTION_KIND, type KvAction, sharesOf } from "../workload/kinds/kv-mix.ts";
import { sizesFrom } from "../workload/value-sizes.ts";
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

export class Demand {
  readonly workloads: readonly KvWorkload[];
  /** In the order of the workloads. */
  readonly curves: readonly RateCurve[];
  readonly activities: readonly Activity[];
  readonly writes: readonly Activity[];
  readonly #probes: Readonly<Record<"availability" | "timeToVisible", RateCurve>>;

  /** Precondition: the scenario has only kv workloads. */
  constructor({ workloads, probes }: Scenario, { phases }: RunPlan) {
    this.workloads = workloads.filter((workload) => workload.kind === "kv");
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
