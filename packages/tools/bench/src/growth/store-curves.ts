// How one replica scales with data, measured on the embedded store: reads and writes by number of keys, and restart
// time by log length.
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { medianOf } from "@kvorum/measurements";
import { COMPILE_MS, KEYS, LOG_WRITES, OPENINGS, VALUE_BYTES } from "../limits.ts";
import { measure } from "../process/child-process.ts";
import { startEmbeddedProgram } from "../process/program-client.ts";
import type { BenchOptions } from "../start-cluster.ts";
import { FILL_KEYS } from "../workload/store-task.ts";
import type { GrowthCurve, GrowthPoint } from "./growth-curve.ts";
import { medianWindow } from "./median-window.ts";

const BUSY_IN_FLIGHT = 64;

/** @param folder on the disk to be measured */
export async function measureKeys(
  folder: string,
  counts: readonly number[],
  options: BenchOptions,
): Promise<readonly GrowthCurve[]> {
  const writes: GrowthPoint[] = [];
  const reads: GrowthPoint[] = [];
  const warmUp = { inFlight: BUSY_IN_FLIGHT, durationMs: COMPILE_MS, operationsMin: KEYS, valueBytes: VALUE_BYTES };
  for (const keys of counts) {
    options.onProgress(`reads and writes with ${keys} keys`);
    using store = startEmbeddedProgram(join(folder, `keys-${keys}`), options.interruption.signal);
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
export async function measureRestarts(folder: string, options: BenchOptions): Promise<GrowthCurve> {
  const { signal } = options.interruption;
  const points: GrowthPoint[] = [];
  for (const writes of LOG_WRITES) {
    options.onProgress(`restart after ${writes} writes`);
    const path = join(folder, `log-${writes}`);
    using store = startEmbeddedProgram(path, signal);
    const load = { operation: "set", inFlight: BUSY_IN_FLIGHT, operationsMin: writes, keys: KEYS } as const;
    await store.measure({ ...load, durationMs: 0, valueBytes: VALUE_BYTES });
    await store.kill();
    const openings: number[] = [];
    while (openings.length < OPENINGS) {
      openings.push(await measure({ kind: "open_store", folder: path }, signal));
    }
    points.push({ size: writes, value: mustExist(medianOf(openings) ?? undefined, "an opening") });
  }
  return { name: "embedded restart", against: "writes in the log", unit: "ms", points };
}
