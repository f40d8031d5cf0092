// One point of a curve: the median of several short windows after a warm-up.
import type { Rate } from "../closed-loop.ts";
import { GROWTH_FULL_PLAN, GROWTH_QUICK_PLAN, SETTLE_MS, VALUE_BYTES } from "../limits.ts";
import { pause } from "../pause.ts";
import type { ProgramClient } from "../process/program-client.ts";
import { medianRate } from "../side-by-side/side-by-side-report.ts";
import type { BenchOptions } from "../start-cluster.ts";
import type { StoreTask } from "../workload/store-task.ts";

export async function medianWindow(
  client: ProgramClient,
  load: Pick<StoreTask, "operation" | "inFlight" | "keys">,
  { quick }: Pick<BenchOptions, "quick">,
): Promise<Rate> {
  const plan = quick ? GROWTH_QUICK_PLAN : GROWTH_FULL_PLAN;
  const task = { ...load, operationsMin: 0, valueBytes: VALUE_BYTES };
  await client.measure({ ...task, durationMs: plan.warmupMs });
  const rates: Rate[] = [];
  for (let round = 0; round < plan.rounds; round++) {
    await pause(SETTLE_MS);
    rates.push(await client.measure({ ...task, durationMs: plan.windowMs }));
  }
  return medianRate(rates);
}
