// Scaling: a scenario that is too large to run every operation is run with a fraction of its rates and keys. The simulated cluster
// then charges each operation as many times as it stands for.
import { SCALE_MAX, SCALED_OPERATIONS, UNSCALED } from "../limits.ts";
import { expectedArrivals } from "../workload/arrivals.ts";
import { sizesFrom } from "../workload/value-sizes.ts";
import type { Workload } from "../workload/workload-schema.ts";
import type { CheckedScenario, ReportProblem } from "./checked-scenario.ts";

/** Expectations may name these. Scaling distorts latencies and counts of operations. It makes a low lag higher. */
const KEPT_METRIC =
  /^(catchUpMs|recovery\.|rpoExposure\.|link\.|saturation\.|durability\.(lost|datacenters)|failover\.|(ship|durable|replication)LagMs$|operations\.failedPercent)/;
/** What a stored key takes beside its value, in bytes. */
const KEY_BYTES = 100;
/** The reads that a probe of the time to visible makes, about. */
const VISIBILITY_READS = 100;

/** The operations that one simulated operation stands for. */
export function scaleOf(checked: Omit<CheckedScenario, "isPlayed">): number {
  const { operations, factorMin } = sizeOf(checked);
  const { totalMs } = checked.plan;
  const isScalable = findUnscalable(checked) === undefined;
  if (checked.scenario.scale !== undefined || (factorMin <= 1 && (totalMs <= UNSCALED.durationMsMax || !isScalable))) {
    return checked.scenario.scale ?? 1;
  }
  const { perSecond, min, max } = SCALED_OPERATIONS;
  return Math.ceil(Math.max(1, factorMin, operations / Math.min(max, Math.max(min, (perSecond * totalMs) / 1e3))));
}

export function checkScale(checked: CheckedScenario, reportProblem: ReportProblem): void {
  const { factorMin, reason } = sizeOf(checked);
  const { scale: given, expectations } = checked.scenario;
  const scale = scaleOf(checked);
  if (scale < factorMin || scale > SCALE_MAX) {
    reportProblem(
      given === undefined ? [] : ["scale"],
      `${reason} need a scale of ${Math.ceil(Math.max(scale, factorMin))}; ${given === undefined ? `the limit is ${SCALE_MAX}` : `found ${given}`}`,
    );
  } else if (scale > 1) {
    const why = `this scenario is scaled by ${scale}${factorMin > 1 ? ` because of ${reason}` : ""}`;
    const unscalable = checked.isPlayed ? { path: [], what: "a play" } : findUnscalable(checked);
    if (unscalable !== undefined) {
      reportProblem(unscalable.path, `${why}, and ${unscalable.what} cannot be scaled: only kv workloads can`);
    }
    for (const [i, expectation] of expectations.entries()) {
      if (
        !KEPT_METRIC.test(expectation.metric) ||
        ("percentile" in expectation && expectation.percentile === "count")
      ) {
        reportProblem(
          ["expectations", i, "metric"],
          `${why}, which distorts ${expectation.metric}: check it in a smaller run`,
        );
      }
    }
  }
}

/** The sum of many independent arrivals is nearly regular, so the scaled ones are. */
export function scaledWorkload(workload: Workload, scale: number): Workload {
  if (scale === 1 || workload.kind !== "kv") {
    return workload;
  }
  const { ratePerSecond, ramp, keys } = workload;
  return {
    ...workload,
    arrivals: "fixed",
    ratePerSecond: ratePerSecond && ratePerSecond / scale,
    ramp: ramp?.map((point) => ({ ...point, ratePerSecond: point.ratePerSecond / scale })),
    keys: { ...keys, count: Math.ceil(keys.count / scale), hotKeys: Math.ceil(keys.hotKeys / scale) },
  };
}

function findUnscalable({
  scenario,
}: Pick<CheckedScenario, "scenario">): { path: (string | number)[]; what: string } | undefined {
  const at = scenario.workloads.findIndex(({ kind }) => kind !== "kv");
  if (at >= 0) {
    return { path: ["workloads", at], what: `a ${scenario.workloads[at]?.kind} workload` };
  }
  return Object.values(scenario.probes).some(Boolean) ? { path: ["probes"], what: "a probe" } : undefined;
}

/** `factorMin`: by how much it exceeds the limit that `reason` names. */
function sizeOf({ scenario: { workloads, probes }, plan }: Omit<CheckedScenario, "isPlayed">): {
  readonly operations: number;
  readonly factorMin: number;
  readonly reason: string;
} {
  const arrivals = workloads.map((workload) => expectedArrivals(workload, plan.phases));
  const probesPerMs =
    1 / (probes.availability?.everyMs ?? Number.POSITIVE_INFINITY) +
    (VISIBILITY_READS * (probes.timeToVisible?.ratePerSecond ?? 0)) / 1e3;
  // Releases that ran for at most an hour did not count probes.
  const operations = arrivals.reduce(
    (sum, { count }) => sum + count,
    probesPerMs * Math.max(0, plan.totalMs - UNSCALED.durationMsMax),
  );
  const preloadedBytes = workloads.reduce(
    (sum, it) =>
      sum + (it.kind === "kv" && it.preload ? it.keys.count * (sizesFrom(it.valueSizeBytes).max + KEY_BYTES) : 0),
    0,
  );
  const sizes = [
    [operations, UNSCALED.operationsMax, "operations"],
    [
      Math.max(0, ...arrivals.map(({ perSecondMax }) => perSecondMax)),
      UNSCALED.ratePerSecondMax,
      "operations per second in one workload",
    ],
    [preloadedBytes, UNSCALED.preloadedBytesMax, "preloaded bytes"],
    [Math.max(0, ...workloads.map((it) => (it.kind === "kv" ? it.keys.count : 0))), UNSCALED.keysMax, "keys"],
  ] as const;
  const [size, limit, what] = sizes.reduce((a, b) => (b[0] / b[1] > a[0] / a[1] ? b : a));
  return { operations, factorMin: size / limit, reason: `its ${Math.round(size).toLocaleString("en-US")} ${what}` };
}
