// One run of `kvorum bench`: one client of a real cluster, interleaved with an etcd client if etcd is installed, and
// otherwise compared with this machine's baselines.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addressesOf } from "@kvorum/cluster";
import { type Floors, floorsReport } from "./bench-report.ts";
import type { BenchReport } from "./bench-row.ts";
import { findEtcd, startEtcd } from "./etcd/start-etcd.ts";
import {
  FLOOR_FULL_PLAN,
  FLOOR_QUICK_PLAN,
  IN_FLIGHT_LEVELS,
  SIDE_BY_SIDE_FULL_PLAN,
  SIDE_BY_SIDE_QUICK_PLAN,
} from "./limits.ts";
import { measure, startTask } from "./process/child-process.ts";
import { type ProgramClient, startClusterProgram, startEtcdProgram } from "./process/program-client.ts";
import { measureSideBySide, type SideRounds } from "./side-by-side/measure-side-by-side.ts";
import { sideBySideReport } from "./side-by-side/side-by-side-report.ts";
import { type BenchOptions, startCluster } from "./start-cluster.ts";

/** In the order of `Floors`. */
const OPERATIONS = [
  { operation: "set", name: "durable quorum writes" },
  { operation: "get", name: "strong reads" },
  { operation: "get_eventual", name: "eventual reads" },
] as const;
const NO_ETCD =
  "etcd: it is not on the PATH (Debian: apt install etcd-server), so the floors of this machine stand beside kvorum";

/**
 * Measures three voters with one client.
 * @throws KvorumError — the error of a cluster, etcd or a benchmark process
 * @throws the signal's reason — on abort; no process is left running
 */
export async function runBench(options: BenchOptions): Promise<BenchReport> {
  const { signal } = options.interruption;
  const folder = await mkdtemp(join(tmpdir(), "kvorum-bench-"));
  try {
    const etcdVersion = findEtcd();
    if (etcdVersion === null) {
      const floors = await measureFloors(folder, options);
      return floorsReport(await measureCluster(null, options), { floors, skipped: [NO_ETCD] });
    }
    options.onProgress("starting three nodes of etcd");
    await using etcd = await startEtcd(folder, signal);
    using peer = startEtcdProgram(etcd.url, signal);
    return sideBySideReport(await measureCluster(peer, options), { beside: `etcd ${etcdVersion}`, skipped: [] });
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function measureFloors(folder: string, { quick, interruption, onProgress }: BenchOptions): Promise<Floors> {
  const { signal } = interruption;
  const windows = { levels: IN_FLIGHT_LEVELS, ...(quick ? FLOOR_QUICK_PLAN : FLOOR_FULL_PLAN) };
  onProgress("floor: append + fdatasync");
  const fdatasync = await measure({ kind: "fdatasync", folder, windowMs: windows.windowMs }, signal);
  onProgress("floor: LMDB put + flush");
  const lmdbPuts = await measure({ kind: "lmdb_puts", folder, ...windows }, signal);
  onProgress("floor: gRPC echo, in three forms");
  await using server = await startTask({ kind: "echo_server" }, signal);
  const echo = await measure({ kind: "echo", address: server.result, ...windows }, signal);
  return { fdatasync, lmdbPuts, echo };
}

async function measureCluster(peer: ProgramClient | null, options: BenchOptions): Promise<readonly SideRounds[]> {
  const { quick, interruption, onProgress } = options;
  onProgress("starting a cluster of three datacenters");
  await using cluster = await startCluster({ voters: 3 }, options);
  using kvorum = startClusterProgram(addressesOf(cluster.record.datacenters).join(), interruption.signal);
  return await measureSideBySide({
    operations: OPERATIONS,
    levels: IN_FLIGHT_LEVELS,
    plan: quick ? SIDE_BY_SIDE_QUICK_PLAN : SIDE_BY_SIDE_FULL_PLAN,
    kvorum,
    peer,
    onProgress,
  });
}
