// What a reader must know about a run's model before using its results.
import { formatMs } from "@kvorum/base";
import { createLatencyMatrix, describeLatencyTable, ESTIMATE_ERROR_PERCENT, type Topology } from "@kvorum/wan";
import { PLAUSIBLE_OPERATIONS_PER_SECOND, SCALED_STEP_MS_MAX } from "../limits.ts";
import type { RunPlan } from "../schema/run-plan.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import { expectedArrivals } from "../workload/arrivals.ts";
import { primaryRoundTripsOf } from "../workload/primary-round-trips.ts";
import { sizesFrom } from "../workload/value-sizes.ts";

export function warningsOf(
  scenario: Scenario,
  topology: Topology,
  { plan, mode }: { readonly plan: RunPlan; readonly mode: "live" | "sim" },
): readonly string[] {
  const table = describeLatencyTable(
    topology,
    scenario.workloads.map(({ clientRegion }) => clientRegion),
  );
  return [
    ...(scenario.scale > 1 ? [scaleWarning(scenario.scale), ...coarseScaleWarnings(scenario, topology, plan)] : []),
    ...(mode === "sim" && topology.machine === undefined ? rateWarnings(scenario, plan) : []),
    ...(table === null ? [] : [table]),
    ...estimateWarnings(scenario, topology),
  ];
}

function scaleWarning(scale: number): string {
  return (
    `Scaled run: one simulated operation stands for ${scale.toLocaleString("en-US")}. Peak lag, catch-up, data at risk, traffic and saturation are at full size. ` +
    "Latencies, a low lag and stale reads are distorted, and operations are counted as simulated."
  );
}

function coarseScaleWarnings({ workloads, scale }: Scenario, topology: Topology, plan: RunPlan): readonly string[] {
  const { settings } = createLatencyMatrix(topology);
  const bytesPerSecond = Math.min(
    ...topology.regions.map(({ region }) => settings(topology.primaryRegion, region).bandwidthBytesPerSecond),
  );
  const sizeBytes = Math.max(...workloads.map((it) => (it.kind === "kv" ? sizesFrom(it.valueSizeBytes).max : 0)));
  const sendingMs = (1e3 * scale * sizeBytes) / bytesPerSecond;
  const apartMs =
    (plan.totalMs * scale) / workloads.reduce((sum, it) => sum + expectedArrivals(it, plan.phases).count, 0);
  return [
    ...(apartMs > SCALED_STEP_MS_MAX
      ? [`Simulated operations are ${formatMs(apartMs)} apart, so lag may be too low by that much.`]
      : []),
    ...(sendingMs > SCALED_STEP_MS_MAX
      ? [
          `One simulated write takes ${formatMs(sendingMs)} on the slowest link, so the results are unreliable: use less data or a shorter run.`,
        ]
      : []),
  ];
}

function rateWarnings({ workloads }: Scenario, { phases }: RunPlan): readonly string[] {
  const peaks = phases.map((phase) =>
    workloads.reduce(
      (sum, it) => sum + expectedArrivals(it, [phase]).perSecondMax * primaryRoundTripsOf(it).toPrimary,
      0,
    ),
  );
  const peak = Math.round(Math.max(...peaks));
  return peak <= PLAUSIBLE_OPERATIONS_PER_SECOND
    ? []
    : [
        `The leader gets up to ${peak.toLocaleString("en-US")} operations per second, and a real one serves about ${PLAUSIBLE_OPERATIONS_PER_SECOND.toLocaleString("en-US")}. ` +
          "Its CPU and disk are unlimited here: give the topology the machine that kvorum fidelity --calibrate measures.",
      ];
}

/** Of the links that carry the load: from the primary region, and from clients to their nearest region. */
function estimateWarnings({ workloads }: Scenario, topology: Topology): readonly string[] {
  const { settings } = createLatencyMatrix(topology);
  const placed = topology.regions.map(({ region }) => region);
  const clients = workloads.map(({ clientRegion }) => clientRegion);
  const nearest = (from: string): string =>
    placed.reduce((a, b) => (settings(from, b).rttMs < settings(from, a).rttMs ? b : a));
  const pairs = [
    ...[...placed, ...clients].map((to) => [topology.primaryRegion, to] as const),
    ...clients.map((to) => [nearest(to), to] as const),
  ];
  const estimated = new Set(
    pairs
      .filter(([a, b]) => settings(a, b).isEstimated)
      .map(([a, b]) => `${a} to ${b} ${formatMs(settings(a, b).rttMs)}`),
  );
  const { median, publishedMax } = ESTIMATE_ERROR_PERCENT;
  return estimated.size === 0
    ? []
    : [
        `Round trips estimated from distance, typically off by ${median}% and on some routes by ${publishedMax}%: ${[...estimated].join(", ")}.`,
      ];
}
