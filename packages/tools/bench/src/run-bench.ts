// One run of `kvorum bench`: one client of a real cluster, interleaved with an etcd client if etcd is installed, and
// otherwise compared with this machine's baselines.

import { type Baselines, baselinesReport } from "./bench-report.ts";
import type { BenchReport } from "./bench-row.ts";
import { buildGoClient, findEtcd, startEtcd } from "./etcd/start-etcd.ts";
import { inTemporaryDirectory } from "./in-temporary-directory.ts";
import {
  CLUSTER_FULL_PLAN,
  CLUSTER_OPERATIONS,
  FLOOR_FULL_PLAN,
  FLOOR_QUICK_PLAN,
  IN_FLIGHT_LEVELS,
  SIDE_BY_SIDE_QUICK_PLAN,
} from "./limits.ts";
import { startClusterProgram, startEtcdProgram, startGoProgram } from "./process/program-client.ts";
import { measure, startTask } from "./process/run-task.ts";
import { measureSideBySide, type SideBySide, type SideRounds } from "./side-by-side/measure-side-by-side.ts";
import { sideBySideReport } from "./side-by-side/side-by-side-report.ts";
import { type BenchOptions, startCluster } from "./start-cluster.ts";

export interface ClusterBenchOptions extends BenchOptions {
  /** Also measure etcd with its own Go client. */
  readonly goClient: boolean;
}

const NO_ETCD =
  "etcd: it is not on the PATH (Debian: apt install etcd-server), so kvorum is compared with this machine's disk and gRPC baselines";

/**
 * Measures three voters with one client.
 * @throws KvorumError — the error of a cluster, etcd or a benchmark process
 * @throws the signal's reason — on abort; no process is left running
 */
export async function runBench(options: ClusterBenchOptions): Promise<BenchReport> {
  const { signal } = options.interruption;
  return await inTemporaryDirectory(signal, async (directory) => {
    const etcdVersion = findEtcd();
    if (etcdVersion === null) {
      const baselines = await measureFloors(directory, options);
      return baselinesReport(await measureCluster({ peer: null }, options), { baselines, skipped: [NO_ETCD] });
    }
    const go = options.goClient ? await buildGoClient(directory, options) : null;
    options.onProgress("starting three nodes of etcd");
    await using etcd = await startEtcd(directory, 3, signal);
    using peer = startEtcdProgram(etcd.url, signal);
    using goClient = go?.status === "built" ? startGoProgram(go.program, etcd.url, signal) : null;
    const secondPeer = goClient === null ? undefined : { name: "etcd's Go client", client: goClient };
    const skipped = go?.status === "skipped" ? [go.reason] : [];
    return sideBySideReport(await measureCluster({ peer, secondPeer }, options), {
      beside: `etcd ${etcdVersion}`,
      skipped,
    });
  });
}

async function measureFloors(directory: string, { quick, interruption, onProgress }: BenchOptions): Promise<Baselines> {
  const { signal } = interruption;
  const windows = { levels: IN_FLIGHT_LEVELS, ...(quick ? FLOOR_QUICK_PLAN : FLOOR_FULL_PLAN) };
  onProgress("floor: append + fdatasync");
  const fdatasync = await measure({ kind: "fdatasync", directory, windowMs: windows.windowMs }, signal);
  onProgress("floor: LMDB put + flush");
  const lmdbPuts = await measure({ kind: "lmdb_puts", directory, ...windows }, signal);
  onProgress("floor: gRPC echo, in three forms");
  await using server = await startTask({ kind: "echo_server" }, signal);
  const echo = await measure({ kind: "echo", address: server.result, ...windows }, signal);
  return { fdatasync, lmdbPuts, echo };
}

async function measureCluster(
  peers: Pick<SideBySide, "peer" | "secondPeer">,
  options: BenchOptions,
): Promise<readonly SideRounds[]> {
  const { quick, interruption, onProgress } = options;
  onProgress("starting a cluster of three datacenters");
  await using cluster = await startCluster({ voters: 3 }, options);
  using kvorum = startClusterProgram(cluster.record, interruption.signal);
  return await measureSideBySide({
    operations: CLUSTER_OPERATIONS,
    levels: IN_FLIGHT_LEVELS,
    plan: quick ? SIDE_BY_SIDE_QUICK_PLAN : CLUSTER_FULL_PLAN,
    kvorum,
    ...peers,
    onProgress,
  });
}
