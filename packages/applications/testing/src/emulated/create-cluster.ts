// createCluster(): a simulated cluster for Node, with its data in memory or in a directory.

import { KvorumError } from "@kvorum/base";
import { parseDate, START_DATES } from "@kvorum/cluster/portable";
import type { VerdictObserver } from "@kvorum/measurements";
import { type ReplicaSettings, SILENT_OBSERVER } from "@kvorum/replica";
import { createSimCluster, type SimCluster, VirtualTime } from "@kvorum/sim-cluster";
import { BOOT_BEFORE_START_MS, createSimLmdbDisk } from "@kvorum/sim-cluster/internals";
import { type Lag, type Topology, type TopologyInput, topologyFrom, withLag } from "@kvorum/wan";
import { announceJump } from "../test-clock/idle-jumps.ts";
import { TestTime } from "../test-clock/test-time.ts";
import { EmulatedCluster } from "./emulated-cluster.ts";

export interface CreateClusterOptions {
  /** Seeds delays and elections: on virtual time and in memory, the same calls give the same run. Default: 1. */
  readonly seed?: number | undefined;
  /**
   * How long the primary region may serve after hearing from a majority of regions, in ms; 0: indefinitely. Default: as
   * `kvorum up`.
   */
  readonly regionLeaseMs?: number | undefined;
  /** Makes replicas apply writes late: "2s" for every region but the primary, or { Mumbai: "2s" }. A number is in ms. Default: the topology's delays. */
  readonly lag?: Lag | undefined;
  /** Makes eventual reads stale by up to this many ms; see `EmulatedCluster.adversary`. Default: off. */
  readonly adversaryBoundMs?: number | undefined;
  /** @internal Overrides other production settings of every replica. */
  readonly replicaSettings?: Partial<Omit<ReplicaSettings, "regionLeaseMs">> | undefined;
  /** @internal Observes the measurements of a datacenter's replica, across restarts. Default: none. */
  readonly observerOf?: ((datacenter: string) => VerdictObserver) | undefined;
  /**
   * `virtual`: time advances only while a client or cluster call is awaited, without real waiting.
   * `real`: a 200 ms link takes 200 ms. Default: virtual.
   */
  readonly time?: "virtual" | "real" | undefined;
  /**
   * The cluster's wall time when createCluster resolves: a Date, or an ISO 8601 string such as "2028-02-28T23:59:00Z". Needs virtual
   * time. Default: shortly after 2023-11-14T22:13:20Z.
   */
  readonly startDate?: Date | string | undefined;
  /** @internal False simulates every idle heartbeat. Default: true, unless `observerOf` reads the replicas' own clocks. */
  readonly jumpsOverIdleTime?: boolean | undefined;
  /** Where the datacenters store their data: in memory, or in LMDB under a directory. Default: memory. */
  readonly storage?: "memory" | { readonly directory: string } | undefined;
}

/**
 * Starts a whole cluster in this process, and resolves when every datacenter serves requests.
 *
 * @param topology the name of a preset ("deploy": three voters in Virginia, learners in Frankfurt and Singapore), a list of
 * cloud regions with the primary first (["us-east-1", "eu-central-1"], or one string with commas), or the contents of a topology file
 * @throws KvorumError invalid_argument, invalid_config — unknown or invalid topology, or an invalid lag or start date
 * @throws KvorumError data_mismatch, data_locked, disk_full, disk_failed — the storage directory is unusable
 * @example
 * await using cluster = await createCluster("deploy");
 * const singapore = cluster.client("asia-southeast1");
 * await cluster.client("us-east4").set(["a"], 1);
 * await singapore.get(["a"], { consistency: "eventual" }); // null: not replicated yet
 */
export async function createCluster(
  topology: string | readonly string[] | TopologyInput | Topology,
  options: CreateClusterOptions = {},
): Promise<EmulatedCluster> {
  const { seed = 1, time, storage = "memory", regionLeaseMs, observerOf = () => SILENT_OBSERVER } = options;
  const startAtMs = options.startDate === undefined ? undefined : parseStartDate(options.startDate, time);
  const cluster = await createSimCluster({
    topology: withLag(topologyFrom(topology), options.lag),
    seed,
    time,
    startAtMs: startAtMs === undefined ? undefined : startAtMs - BOOT_BEFORE_START_MS,
    regionLeaseMs,
    observerOf,
    settings: options.replicaSettings,
    createDisk: storage === "memory" ? undefined : (disk) => createSimLmdbDisk(storage.directory, disk),
  });
  try {
    // A test may cut a region off at once, which could then never prove an age.
    // Each status is costly, and the first datacenters are usually the voters, which are the first to have an age.
    const lastFirst = cluster.datacenters.toReversed();
    await cluster.until(() => lastFirst.every(({ replica }) => replica?.status.freshnessAgeMs !== null));
    await cluster.setAdversary(options.adversaryBoundMs ?? null);
    if (startAtMs !== undefined && cluster.time instanceof VirtualTime) {
      await jumpToDate(cluster, cluster.time, startAtMs);
    }
  } catch (error) {
    await cluster.close();
    throw error;
  }
  const { jumpsOverIdleTime = options.observerOf === undefined } = options;
  const mayJump = jumpsOverIdleTime && cluster.time instanceof VirtualTime;
  return new EmulatedCluster(cluster, mayJump ? new TestTime(cluster, cluster.time) : null);
}

function parseStartDate(date: Date | string, time: CreateClusterOptions["time"]): number {
  if (time === "real") {
    throw new KvorumError("invalid_argument", 'createCluster: startDate needs virtual time, but time is "real"', {
      remedy: "remove one of the two options",
    });
  }
  const atMs = typeof Object(date).getTime === "function" ? new Date(date).getTime() : parseDate(String(date));
  if (!(atMs >= Date.parse(START_DATES.min) && atMs <= Date.parse(START_DATES.max))) {
    const expected = `a date from ${START_DATES.min} to ${START_DATES.max}`;
    throw new KvorumError("invalid_argument", `createCluster: startDate is ${String(date)}, expected ${expected}`, {
      remedy: 'pass a Date, or an ISO 8601 day or time with an offset, such as "2028-02-28T23:59:00Z"',
    });
  }
  return atMs;
}

/** The length of the boot is not known in advance, and wall clocks must not go back. So it begins early, and the rest is skipped. */
async function jumpToDate(cluster: SimCluster, time: VirtualTime, atMs: number): Promise<void> {
  const { clock } = time;
  await time.sleepUntil(Math.ceil(clock.now()));
  const lengthMs = atMs - clock.wallNow();
  clock.wallOriginMs += lengthMs;
  announceJump(cluster, lengthMs);
}
