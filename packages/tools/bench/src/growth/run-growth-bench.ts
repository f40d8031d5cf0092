// One run of `kvorum bench growth`: how the results change as a cluster, its data and its log grow.

import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { LiveCluster, type TemporaryCluster } from "@kvorum/launchers";
import { DurationHistogram, medianOf } from "@kvorum/measurements";
import { pause, type Rate } from "../closed-loop.ts";
import { inTemporaryDirectory } from "../in-temporary-directory.ts";
import {
  GROWTH_FULL_PLAN,
  GROWTH_QUICK_PLAN,
  KEY_COUNTS,
  KEY_COUNTS_LARGE,
  KEYS,
  LEARNERS,
  SETTLE_MS,
  VALUE_BYTES,
  VOTERS,
} from "../limits.ts";
import { type ProgramClient, startClusterProgram, startEmbeddedProgram } from "../process/program-client.ts";
import { measure } from "../process/run-task.ts";
import { medianRate } from "../side-by-side/side-by-side-report.ts";
import { type BenchOptions, startCluster } from "../start-cluster.ts";
import { FILL_KEYS, type StoreTask } from "../store-task.ts";
import type { GrowthCurve, GrowthPoint } from "./growth-curve.ts";

/** Writes in the log at a restart; the embedded store compacts its log at 64 MiB. */
const LOG_WRITES = [1_000, 10_000, 100_000, 300_000] as const;
/** How often a store is opened: odd, since the median is reported. */
const OPENINGS = 3;
/**
 * JIT warm-up per operation before a store is filled, in ms. Otherwise filling a large store would warm the program up
 * more than filling a small one, which would seem slower.
 */
const COMPILE_MS = 3_000;
/** Enough to saturate the leader with any number of followers. */
const BUSY_IN_FLIGHT = 64;

export interface GrowthBenchOptions extends BenchOptions {
  /** Ten million keys as well. */
  readonly large: boolean;
}

/**
 * @throws KvorumError — the error of a cluster or a benchmark process
 * @throws the signal's reason — on abort; no process is left running
 */
export async function runGrowthBench(options: GrowthBenchOptions): Promise<readonly GrowthCurve[]> {
  return await inTemporaryDirectory(options.interruption.signal, async (directory) => {
    return [
      await measureVoters(options),
      await measureLearners(options),
      ...(await measureKeys(directory, options.large ? KEY_COUNTS_LARGE : KEY_COUNTS, options)),
      await measureRestarts(directory, options),
    ];
  });
}

/** One point of a curve: the median of several short windows after a warm-up. */
async function medianWindow(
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

/**
 * How one replica scales with data, measured on the embedded store: reads and writes by number of keys, and restart
 * time by log length.
 * @param directory on the disk to be measured
 */
async function measureKeys(
  directory: string,
  counts: readonly number[],
  options: BenchOptions,
): Promise<readonly GrowthCurve[]> {
  const writes: GrowthPoint[] = [];
  const reads: GrowthPoint[] = [];
  const warmUp = { inFlight: BUSY_IN_FLIGHT, durationMs: COMPILE_MS, operationsMin: KEYS, valueBytes: VALUE_BYTES };
  for (const keys of counts) {
    options.onProgress(`reads and writes with ${keys} keys`);
    using store = startEmbeddedProgram(join(directory, `keys-${keys}`), options.interruption.signal);
    for (const operation of ["set", "get"] as const) {
      await store.measure({ ...warmUp, operation, keys: KEYS });
    }
    const fill = { operation: "fill", inFlight: 8, operationsMin: keys / FILL_KEYS } as const;
    await store.measure({ ...fill, durationMs: 0, keys, valueBytes: VALUE_BYTES });
    const load = { inFlight: BUSY_IN_FLIGHT, keys };
    writes.push({ size: keys, value: (await medianWindow(store, { ...load, operation: "set" }, options)).perSecond });
    reads.push({ size: keys, value: (await medianWindow(store, { ...load, operation: "get" }, options)).perSecond });
  }
  return [
    { name: `embedded writes, ${BUSY_IN_FLIGHT} in flight`, against: "keys", unit: "per s", points: writes },
    { name: `embedded reads, ${BUSY_IN_FLIGHT} in flight`, against: "keys", unit: "per s", points: reads },
  ];
}

/** Recovery time after a kill: from opening the directory until the first read returns. */
async function measureRestarts(directory: string, options: BenchOptions): Promise<GrowthCurve> {
  const { signal } = options.interruption;
  const points: GrowthPoint[] = [];
  for (const writes of LOG_WRITES) {
    options.onProgress(`restart after ${writes} writes`);
    const path = join(directory, `log-${writes}`);
    using store = startEmbeddedProgram(path, signal);
    const load = { operation: "set", inFlight: BUSY_IN_FLIGHT, operationsMin: writes, keys: KEYS } as const;
    await store.measure({ ...load, durationMs: 0, valueBytes: VALUE_BYTES });
    await store.kill();
    const openings: number[] = [];
    while (openings.length < OPENINGS) {
      openings.push(await measure({ kind: "open_store", directory: path }, signal));
    }
    points.push({ size: writes, value: mustExist(medianOf(openings) ?? undefined, "an opening") });
  }
  return { name: "embedded restart", against: "writes in the log", unit: "ms", points };
}

/** Measures the write rate by the number of voters. Each size gets its own cluster. */
async function measureVoters(options: BenchOptions): Promise<GrowthCurve> {
  const points: GrowthPoint[] = [];
  for (const voters of VOTERS) {
    options.onProgress(`writes with ${voters} voters`);
    await using cluster = await startCluster({ voters }, options);
    using client = startClusterProgram(cluster.record, options.interruption.signal);
    const { perSecond } = await medianWindow(
      client,
      { operation: "set", inFlight: BUSY_IN_FLIGHT, keys: KEYS },
      options,
    );
    points.push({ size: voters, value: perSecond });
  }
  return { name: `writes, ${BUSY_IN_FLIGHT} in flight`, against: "voters", unit: "per s", points };
}

/** From a commit at the only voter until a learner has applied it: the median over all learners, with one write at a time. */
async function measureLearners(options: BenchOptions): Promise<GrowthCurve> {
  const plan = options.quick ? GROWTH_QUICK_PLAN : GROWTH_FULL_PLAN;
  const points: GrowthPoint[] = [];
  for (const learners of LEARNERS) {
    options.onProgress(`lag of a region with ${learners} learners`);
    await using cluster = await startCluster({ voters: 1, learners }, options);
    using client = startClusterProgram(cluster.record, options.interruption.signal);
    const write = { operation: "set", inFlight: 1, operationsMin: 0, keys: KEYS, valueBytes: VALUE_BYTES } as const;
    await client.measure({ ...write, durationMs: plan.warmupMs });
    await takeLag(cluster);
    await client.measure({ ...write, durationMs: plan.rounds * plan.windowMs });
    points.push({ size: learners, value: (await takeLag(cluster)).percentileMs(50) });
  }
  return { name: "lag of a region, p50", against: "learners", unit: "ms", points };
}

/** The lag of all entries since the last call. */
async function takeLag({ record }: TemporaryCluster): Promise<DurationHistogram> {
  await using cluster = new LiveCluster(record);
  const lag = new DurationHistogram();
  for (const { replicationLag } of await Promise.all(cluster.nodes.map((node) => node.takeFigures({ reset: true })))) {
    lag.addEncoded(replicationLag);
  }
  return lag;
}
