// The utilization of simulated CPUs and disks, and the periods in which those of the leader were full.
import type { DatacenterId } from "@kvorum/base";
import type { ClusterNode } from "@kvorum/cluster";
import { MACHINE_SATURATION } from "../limits.ts";
import type { MachineRow, Saturation } from "../report/report.ts";
import type { RunPlan } from "../schema/run-plan.ts";

interface Meter {
  readonly node: ClusterNode;
  readonly resource: "cpu" | "disk";
  lastBusyMs: number;
  recordedBusyMs: number;
  fullSinceMs: number | null;
}

export class MachineUsage {
  readonly #plan: RunPlan;
  readonly #meters: readonly Meter[];
  /** The longest, by datacenter and resource. */
  readonly #saturation = new Map<Meter, Saturation & Record<"fromMs" | "toMs", number>>();
  #lastAtMs: number | null = null;
  #recordedMs = 0;

  constructor(nodes: readonly ClusterNode[], plan: RunPlan) {
    this.#plan = plan;
    this.#meters = nodes
      .filter(({ machineLoad }) => machineLoad !== undefined)
      .flatMap((node) =>
        (["cpu", "disk"] as const).map((resource) => ({
          node,
          resource,
          lastBusyMs: 0,
          recordedBusyMs: 0,
          fullSinceMs: null,
        })),
      );
  }

  get saturation(): readonly Saturation[] {
    return [...this.#saturation.values()];
  }

  /** Over the recorded phases. Empty without a machine profile. */
  get rows(): readonly MachineRow[] {
    return this.#meters.map(({ node, resource, recordedBusyMs }) => ({
      datacenter: node.datacenter,
      resource,
      utilizationPercent: Math.min(100, Math.round((10_000 * recordedBusyMs) / Math.max(1, this.#recordedMs)) / 100),
    }));
  }

  /** A learner's machine is also full while it catches up, so only the leader's counts. @param atMs since the start of the load */
  sample(atMs: number, leader: DatacenterId | undefined): void {
    const fromMs = this.#lastAtMs ?? atMs;
    const phase = this.#plan.phases.find(
      (it) => it.recorded && it.fromMs <= fromMs && fromMs < it.fromMs + it.durationMs,
    );
    this.#lastAtMs = atMs;
    this.#recordedMs += phase === undefined ? 0 : atMs - fromMs;
    for (const meter of this.#meters) {
      const { node, resource, lastBusyMs } = meter;
      meter.lastBusyMs = node.machineLoad?.()[resource] ?? 0;
      const busyMs = phase === undefined || atMs === fromMs ? 0 : meter.lastBusyMs - lastBusyMs;
      meter.recordedBusyMs += busyMs;
      const isFull = node.datacenter === leader && busyMs > MACHINE_SATURATION.busyShare * (atMs - fromMs);
      meter.fullSinceMs = isFull ? (meter.fullSinceMs ?? fromMs) : null;
      const longest = this.#saturation.get(meter);
      const durationMsMin = longest === undefined ? MACHINE_SATURATION.durationMsMin : longest.toMs - longest.fromMs;
      if (phase !== undefined && meter.fullSinceMs !== null && atMs - meter.fullSinceMs >= durationMsMin) {
        this.#saturation.set(meter, {
          ...{ resource, from: node.datacenter, to: node.datacenter, phase: phase.name },
          ...{
            fromMs: meter.fullSinceMs,
            toMs: atMs,
            utilizationPercent: 100,
            bytesPerSecond: 0,
            lagGrowthMsPerSecond: 0,
          },
        });
      }
    }
  }
}
