// How much a scenario writes. Sampling leaves out reads and time, but simulates every write of a window, so these limits hold at any scale.
import { formatBytes, KvorumError } from "@kvorum/base";
import { STORED_BYTES, WRITE_RATE_MAX } from "../limits.ts";
import type { RunPlan } from "../run-plan.ts";
import { expectedArrivals } from "../workload/arrivals.ts";
import { sharesOf } from "../workload/kinds/kv-mix.ts";
import { sizesFrom } from "../workload/value-sizes.ts";
import type { Workload } from "../workload/workload-schema.ts";
import type { CheckedScenario, ReportProblem } from "./checked-scenario.ts";

export function checkWriteRates({ scenario, plan }: CheckedScenario, reportProblem: ReportProblem): void {
  const peakOf = (unit: keyof typeof WRITE_RATE_MAX): number =>
    Math.max(
      0,
      ...plan.phases.map((phase) =>
        scenario.workloads.reduce(
          (sum, it) => sum + expectedArrivals(it, [phase]).perSecondMax * writtenBy(it)[unit],
          0,
        ),
      ),
    );
  const formats = {
    writes: (count: number) => `${Math.round(count).toLocaleString("en-US")} writes`,
    bytes: formatBytes,
  };
  const unit = (["writes", "bytes"] as const).find((it) => peakOf(it) > WRITE_RATE_MAX[it]);
  if (unit !== undefined) {
    const [found, limit] = [peakOf(unit), WRITE_RATE_MAX[unit]].map((it) => formats[unit](it));
    const remedy = `lower the rates${unit === "bytes" ? " or valueSizeBytes" : ""}`;
    reportProblem(
      ["workloads"],
      `their peaks add up to ${found} a second, and the limit is ${limit}, since even a sampled run makes every write of a window; ${remedy}`,
    );
  }
}

/** For a simulated run of every operation. @throws KvorumError invalid_argument */
export function requireMemory(workloads: readonly Workload[], plan: RunPlan): void {
  const bytes = storedBytesOf(workloads, plan);
  if (bytes > STORED_BYTES.max) {
    const message = `this run would store ${formatBytes(bytes)}, and a simulated cluster holds at most ${formatBytes(STORED_BYTES.max)} in memory`;
    throw new KvorumError("invalid_argument", message, {
      remedy: "use fewer keys or smaller values, or let the run be sampled by leaving out scale",
    });
  }
}

/** About the size of the values that exist at the end, if every operation runs. Preloaded ones are not included. */
export function storedBytesOf(workloads: readonly Workload[], { phases }: RunPlan): number {
  return workloads.reduce((sum, it) => {
    const writtenBytes = expectedArrivals(it, phases).count * writtenBy(it).bytes;
    return it.kind === "kv" ? sum + Math.min(writtenBytes, it.keys.count * meanSizeOf(it.valueSizeBytes)) : sum;
  }, 0);
}

/** Per operation, on average. Kinds other than kv mostly write, and their values are small. */
function writtenBy(workload: Workload): Readonly<Record<keyof typeof WRITE_RATE_MAX, number>> {
  if (workload.kind !== "kv") {
    return { writes: 1, bytes: 0 };
  }
  const { write = 0, readModifyWrite = 0, delete: deletes = 0 } = sharesOf(workload);
  const share = (write + readModifyWrite) / 100;
  return { writes: share + deletes / 100, bytes: share * meanSizeOf(workload.valueSizeBytes) };
}

function meanSizeOf(size: Parameters<typeof sizesFrom>[0]): number {
  const { min, max } = sizesFrom(size);
  return (min + max) / 2;
}
