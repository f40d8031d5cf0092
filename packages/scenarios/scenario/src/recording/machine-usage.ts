// The utilization of simulated CPUs and disks, and the periods in which one of them was full.
import type { DatacenterId } from "@kvorum/base";
import type { ClusterNode, ClusterNodeStatus } from "@kvorum/cluster";
import type { MachineRow, Saturation } from "@kvorum/report";
import { MACHINE_SATURATION } from "../limits.ts";
import type { RunPlan } from "../run-plan.ts";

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

  /** @param atMs since the start of the load */
  sample(atMs: number, statuses: ReadonlyMap<DatacenterId, ClusterNodeStatus>): void {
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
      const isFull =
        canSaturate(statuses.get(node.datacenter)) && busyMs > MACHINE_SATURATION.busyShare * (atMs - fromMs);
      meter.fullSinceMs = isFull ? (meter.fullSinceMs ?? fromMs) : null;
      const longest = this.#saturation.get(meter);
      const durationMsMin = longest === undefined ? MACHINE_SATURATION.durationMsMin : longest.toMs - longest.fromMs;
      if (phase !== undefined && meter.fullSinceMs !== null && atMs - meter.fullSinceMs >= durationMsMin) {
        const period = { fromMs: meter.fullSinceMs, toMs: atMs, phase: phase.name };
        this.#saturation.set(meter, machineSaturationOf(node.datacenter, resource, period));
      }
    }
  }
}

/** A replica's machine is full at any demand while it catches up, so that time does not count. */
export function canSaturate(status: ClusterNodeStatus | undefined): boolean {
  return status?.role === "leader" || status?.catchUp === null;
}

export function machineSaturationOf(
  datacenter: string,
  resource: Meter["resource"],
  period: { readonly fromMs: number; readonly toMs: number; readonly phase: string },
): Saturation & typeof period {
  return {
    resource,
    from: datacenter,
    to: datacenter,
    ...period,
    utilizationPercent: 100,
    bytesPerSecond: 0,
    lagGrowthMsPerSecond: 0,
  };
}
