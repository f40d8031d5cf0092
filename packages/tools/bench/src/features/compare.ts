// Measures the CPU time per operation of some kvorum interfaces and of their peer, feature by feature, in interleaved windows.
import { type BenchRow, rowOf } from "../bench-row.ts";
import { pause } from "../closed-loop.ts";
import { FEATURES_FULL_PLAN, FEATURES_QUICK_PLAN, SETTLE_MS } from "../limits.ts";
import type { BenchOptions } from "../start-cluster.ts";

/** A started client with its servers. */
export interface Side<Task> {
  /** The processes that are measured, besides commands that `run` waits for. `run` may add one. */
  pids(): readonly number[];
  /** Called before each window, and not measured. */
  prepare(task: Task): Promise<unknown>;
  /** Does a slice of the work, such as one command. @returns the number of operations */
  run(task: Task): Promise<number>;
}

export interface System<Task> {
  readonly name: string;
  /** @param stack owns what is started, until the comparison ends @returns a sentence if something is not installed */
  start(stack: AsyncDisposableStack): Promise<Side<Task> | string>;
}

export interface Feature<Task> {
  /** Names the operation to which the result refers. */
  readonly name: string;
  readonly task: Task;
  /** The warm-up in windows. Default: 2. Zero for a task that starts new processes and takes seconds. */
  readonly warmupWindows?: number;
  /** Whether a window is a single run, because another would need a new preparation. */
  readonly runsOnce?: true;
}

export interface Comparison<Task> {
  readonly interfaces: readonly System<Task>[];
  readonly peer: System<Task>;
  readonly features: readonly Feature<Task>[];
  /** Run by each side before the first feature, whichever that is. */
  readonly warmup?: readonly Task[];
}

export interface CompareOptions extends Pick<BenchOptions, "quick" | "onProgress"> {
  /** Selects rows by name. */
  readonly only: RegExp;
  readonly readCpuMs: (pids: readonly number[]) => number;
}

export interface Compared {
  readonly rows: readonly BenchRow[];
  readonly skipped: readonly string[];
}

interface Usage {
  readonly cpuMs: number;
  readonly operations: number;
}

const US_PER_MS = 1_000;

/** Starts only the systems that a selected row needs. The rows are grouped by interface. */
export async function compare<Task>(comparison: Comparison<Task>, options: CompareOptions): Promise<Compared> {
  const { peer, features, warmup = [] } = comparison;
  const nameOf = (system: System<Task>, feature: Feature<Task>): string =>
    `${system.name} / ${peer.name}: ${feature.name}`;
  const selected = comparison.interfaces
    .flatMap((system) => features.map((feature) => ({ system, feature, name: nameOf(system, feature) })))
    .filter(({ name }) => options.only.test(name));
  await using stack = new AsyncDisposableStack();
  const sides = new Map<System<Task>, Side<Task>>();
  const skipped: string[] = [];
  for (const system of new Set(selected.flatMap(({ system }) => [system, peer]))) {
    options.onProgress(`starting ${system.name}`);
    const side = await system.start(stack);
    if (typeof side === "string") {
      skipped.push(side);
      continue;
    }
    sides.set(system, side);
    for (const task of warmup) {
      await side.prepare(task);
      for (let done = 0; done < planOf(options).warmupOperations;) {
        done += await side.run(task);
      }
    }
  }
  const rows = new Map<string, BenchRow>();
  for (const [feature, cells] of Map.groupBy(selected, ({ feature }) => feature)) {
    options.onProgress(`beside ${peer.name}: ${feature.name}`);
    const measured = [...sides].filter(([it]) => it === peer || cells.some(({ system }) => system === it));
    const costsUs = await measureFeature(feature, new Map(measured), options);
    for (const { system, name } of cells) {
      const value = costsUs.get(system);
      if (value !== undefined) {
        rows.set(name, rowOf({ name, unit: "µs", value, floor: costsUs.get(peer) ?? null }));
      }
    }
  }
  return { rows: selected.flatMap(({ name }) => rows.get(name) ?? []), skipped };
}

/** @returns for each side, the CPU time of all its measured windows over their operations, in µs */
async function measureFeature<Task, Key>(
  { task, warmupWindows = 2, runsOnce }: Feature<Task>,
  sides: ReadonlyMap<Key, Side<Task>>,
  options: CompareOptions,
): Promise<ReadonlyMap<Key, number>> {
  const { windowCpuMs, rounds } = planOf(options);
  const cpuMsMin = runsOnce ? 0 : windowCpuMs;
  const totals = [...sides].map(([key, side]) => ({ key, side, cpuMs: 0, operations: 0 }));
  for (const { side } of warmupWindows > 0 ? totals : []) {
    await measureWindow(side, { task, cpuMsMin: warmupWindows * cpuMsMin }, options);
  }
  for (let round = 0; round < rounds; round++) {
    for (const total of totals) {
      const { cpuMs, operations } = await measureWindow(total.side, { task, cpuMsMin }, options);
      total.cpuMs += cpuMs;
      total.operations += operations;
    }
  }
  return new Map(totals.map(({ key, cpuMs, operations }) => [key, (cpuMs * US_PER_MS) / operations]));
}

async function measureWindow<Task>(
  side: Side<Task>,
  { task, cpuMsMin }: { readonly task: Task; readonly cpuMsMin: number },
  { readCpuMs }: CompareOptions,
): Promise<Usage> {
  await side.prepare(task);
  const beforeMs = readCpuMs(side.pids());
  const usedMs = (): number => readCpuMs(side.pids()) - beforeMs;
  let operations = 0;
  do {
    operations += await side.run(task);
  } while (usedMs() < cpuMsMin);
  // Work that a server defers, such as a batched commit of its state, belongs to this window.
  await pause(SETTLE_MS);
  return { cpuMs: usedMs(), operations };
}

function planOf({ quick }: CompareOptions): typeof FEATURES_FULL_PLAN {
  return quick ? FEATURES_QUICK_PLAN : FEATURES_FULL_PLAN;
}
