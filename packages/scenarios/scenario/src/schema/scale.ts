// Decides whether a scenario is sampled: a run that is too large to simulate whole estimates its results from parts of it.
import { formatDuration, sumOf } from "@kvorum/base";
import { FUNCTION_RUN, STORED_BYTES, UNSCALED, VISIBILITY_PROBE_READS } from "../limits.ts";
import { expectedArrivals } from "../workload/arrivals.ts";
import { sizesFrom } from "../workload/value-sizes.ts";
import type { CheckedScenario, ReportProblem } from "./checked-scenario.ts";
import type { ScenarioFields } from "./scenario-fields.ts";
import { storedBytesOf } from "./volume.ts";

/** On virtual time a run is sampled beyond this many operations, about a minute of CPU time. In a run of over an hour, heartbeats take as long. */
const SAMPLED_OPERATIONS_MIN = { short: 200_000, long: 20_000 } as const;
/** What a stored key takes in memory beside its value, in bytes. */
const KEY_BYTES = 100;

/** Other kinds of workload cannot be sampled: they depend on state that all of their operations build up, such as balances and counts. */
const SAMPLED_KINDS: readonly string[] = ["kv", "queue", "watch"];

type Sized = Omit<CheckedScenario, "isPlayed">;

export interface Scaling {
  /** Above 1, only a simulated cluster can run the scenario: the file's `scale`, or the factor by which it exceeds a limit. */
  readonly scale: number;
  /** What a simulated cluster leaves out. `preload_only`: most of the preloaded data, but no operation. */
  readonly sampling: "none" | "preload_only" | "by_size" | "by_scale";
}

export function scalingOf(checked: Sized): Scaling {
  const { scenario, plan } = checked;
  if (scenario.scale !== undefined && scenario.scale > 1) {
    return { scale: scenario.scale, sampling: "by_scale" };
  }
  const { operations, excess } = trafficOf(checked);
  const preloadShare = preloadShareOf(scenario);
  const scale = Math.ceil(Math.max(excess, 1 / preloadShare));
  const storedBytes = storedBytesOf(scenario.workloads, plan);
  const isLarge =
    excess > 1 ||
    storedBytes > STORED_BYTES.sampledMin ||
    operations > SAMPLED_OPERATIONS_MIN[plan.totalMs > UNSCALED.durationMsMax ? "long" : "short"];
  // A sample leaves some counts of queues and watches unknown, so a scenario with those runs every operation for as long as it can.
  const kinds = excess > 1 || storedBytes > STORED_BYTES.max ? SAMPLED_KINDS : ["kv"];
  if (isLarge && scenario.scale === undefined && scenario.workloads.every(({ kind }) => kinds.includes(kind))) {
    return { scale, sampling: "by_size" };
  }
  return { scale, sampling: preloadShare < 1 ? "preload_only" : "none" };
}

export function checkScale(checked: CheckedScenario, reportProblem: ReportProblem): void {
  const { scale: given, workloads } = checked.scenario;
  const { excess, reason } = trafficOf(checked);
  const other = workloads.findIndex(({ kind }) => !SAMPLED_KINDS.includes(kind));
  const functions = workloads.findIndex(({ kind }) => kind === "function");
  const tooLarge = functions < 0 ? null : findTooLarge(checked);
  if (tooLarge !== null) {
    reportProblem(["workloads", functions], `a function workload is never sampled, and ${tooLarge}`);
  } else if (given !== undefined && given < excess) {
    reportProblem(["scale"], `${reason} need a scale of ${Math.ceil(excess)}; found ${given}`);
  } else if (scalingOf(checked).scale > 1 && (checked.isPlayed || other >= 0)) {
    const why = excess > 1 ? reason : (given ?? 1) > 1 ? "its scale" : "the size of its preloaded data";
    const what = checked.isPlayed ? "a play" : `a ${workloads[other]?.kind} workload`;
    reportProblem(
      checked.isPlayed ? [] : ["workloads", other],
      `this scenario is sampled because of ${why}, and ${what} cannot be sampled: only kv, queue and watch workloads can`,
    );
  }
}

/** Why a scenario with function workloads cannot run whole, with the size that can; null if it can. */
function findTooLarge({ scenario: { workloads }, plan }: Sized): string | null {
  const arrivals = workloads.map((workload) => expectedArrivals(workload, plan.phases));
  const perSecond = Math.max(...arrivals.map(({ perSecondMax }) => perSecondMax));
  const operations = sumOf(arrivals, ({ count }) => count);
  const format = (count: number): string => Math.round(count).toLocaleString("en-US");
  if (perSecond > UNSCALED.ratePerSecondMax) {
    return `a workload has ${format(perSecond)} operations per second; at most ${format(UNSCALED.ratePerSecondMax)} fit`;
  }
  const { operationsMax, durationMsMax } = FUNCTION_RUN;
  const fittingMs = Math.min(durationMsMax, (plan.totalMs * operationsMax) / operations);
  return plan.totalMs <= fittingMs
    ? null
    : `this run has ${format(operations)} operations in ${formatDuration(plan.totalMs)}; the limits are ${format(operationsMax)} operations and ${formatDuration(durationMsMax)}, ` +
        `so at its mean rate ${formatDuration(1_000 * Math.floor(fittingMs / 1_000))} fit, including the warm-up`;
}

/** The share of the preloaded keys that a simulated cluster writes. The others exist only as a size. */
export function preloadShareOf({ workloads }: Pick<ScenarioFields, "workloads">): number {
  const bytes = workloads.reduce(
    (sum, it) =>
      sum + (it.kind === "kv" && it.preload ? it.keys.count * (sizesFrom(it.valueSizeBytes).max + KEY_BYTES) : 0),
    0,
  );
  return Math.min(1, UNSCALED.preloadedBytesMax / bytes);
}

/** `excess`: the factor by which the traffic exceeds the limit that `reason` names. */
function trafficOf({ scenario: { workloads, probes }, plan }: Sized): {
  readonly operations: number;
  readonly excess: number;
  readonly reason: string;
} {
  const arrivals = workloads.map((workload) => expectedArrivals(workload, plan.phases));
  const probesPerMs =
    1 / (probes.availability?.everyMs ?? Number.POSITIVE_INFINITY) +
    (VISIBILITY_PROBE_READS * (probes.timeToVisible?.ratePerSecond ?? 0)) / 1e3;
  // Releases that ran for at most an hour did not count probes.
  const operations = arrivals.reduce(
    (sum, { count }) => sum + count,
    probesPerMs * Math.max(0, plan.totalMs - UNSCALED.durationMsMax),
  );
  const perSecond = Math.max(0, ...arrivals.map(({ perSecondMax }) => perSecondMax));
  const [size, limit, what] =
    perSecond / UNSCALED.ratePerSecondMax > operations / UNSCALED.operationsMax
      ? [perSecond, UNSCALED.ratePerSecondMax, "operations per second in one workload"]
      : [operations, UNSCALED.operationsMax, "operations"];
  return { operations, excess: size / limit, reason: `its ${Math.round(size).toLocaleString("en-US")} ${what}` };
}
