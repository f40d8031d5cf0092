// createCluster(): an emulated cluster for whoever has Node: its data may be in memory or in a folder.

import type { VerdictObserver } from "@kvorum/measurements";
import type { ReplicaSettings } from "@kvorum/replica";
import type { Topology, TopologyInput } from "@kvorum/wan";
import { EmulatedCluster } from "./emulated-cluster.ts";
import { createEmulatedLmdbDisk } from "./emulated-lmdb-disk.ts";
import { SILENT_OBSERVER } from "./silent-observer.ts";
import { createSimCluster } from "./sim-cluster.ts";
import { topologyFrom } from "./topology-from.ts";

export interface CreateClusterOptions {
  /** Fixes delays and elections: on virtual time, in memory, equal calls give equal runs. Default: 1. */
  readonly seed?: number | undefined;
  /** How long the primary region may serve after it heard a majority of regions, in ms; 0: for ever. Default: as `kvorum up`. */
  readonly regionLeaseMs?: number | undefined;
  /** Eventual reads are held back by up to this much, in ms, as `EmulatedCluster.adversary` says. Default: they are not. */
  readonly adversaryBoundMs?: number | undefined;
  /** Other settings of every replica, in place of production's. */
  readonly replicaSettings?: Partial<Omit<ReplicaSettings, "regionLeaseMs">> | undefined;
  /** Observes the measurements of a datacenter's replica, across restarts. Default: none. */
  readonly observerOf?: ((datacenter: string) => VerdictObserver) | undefined;
  /**
   * `virtual`: time passes only while a call of a client or of the cluster is waited for, and takes none.
   * `real`: an ocean takes 200 ms to cross. Default: virtual.
   */
  readonly time?: "virtual" | "real" | undefined;
  /** Where the datacenters keep their data: in memory, or in LMDB below a folder. Default: memory. */
  readonly storage?: "memory" | { readonly directory: string } | undefined;
}

/**
 * Starts a whole cluster in this process and returns when it serves everywhere.
 *
 * @param topology the name of a preset ("deploy": three voters in Virginia, learners in Frankfurt and Singapore), or what a
 * topology file holds
 * @throws KvorumError invalid_argument, invalid_config — no such topology
 * @throws KvorumError data_mismatch, data_locked, disk_full, disk_failed — the folder
 * @example
 * await using cluster = await createCluster("deploy");
 * const singapore = cluster.client("asia-southeast1");
 * await cluster.client("us-east4").set(["a"], 1);
 * await singapore.get(["a"], { consistency: "eventual" }); // null: it is still on its way
 */
export async function createCluster(
  topology: string | TopologyInput | Topology,
  options: CreateClusterOptions = {},
): Promise<EmulatedCluster> {
  const { seed = 1, time, storage = "memory", regionLeaseMs, observerOf = () => SILENT_OBSERVER } = options;
  const cluster = await createSimCluster({
    topology: topologyFrom(topology),
    seed,
    time,
    regionLeaseMs,
    observerOf,
    settings: options.replicaSettings,
    createDisk: storage === "memory" ? undefined : (disk) => createEmulatedLmdbDisk(storage.directory, disk),
  });
  try {
    await cluster.setAdversary(options.adversaryBoundMs ?? null);
  } catch (error) {
    await cluster.close();
    throw error;
  }
  return new EmulatedCluster(cluster);
}
