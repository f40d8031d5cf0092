// Waits until a new cluster is ready: it has a leader, has committed a write, and every replica has applied it.
import { setTimeout as delay } from "node:timers/promises";
import { KvorumError } from "@kvorum/base";
import { openKv } from "@kvorum/sdk";
import type { ClusterStatus } from "../cluster.ts";
import { CLUSTER_READY_TIMEOUT_MS, POLL_INTERVAL_MS } from "../limits.ts";
import { ClusterConnections } from "./cluster-connections.ts";
import { type ClusterRecord, grpcAddressOf } from "./cluster-record.ts";
import { readStatusOver } from "./cluster-status.ts";

/** An unused key: deleting it exercises the full write path and leaves no data. */
const READY_KEY = ["kvorum", "ready"];

/**
 * Returns the status once the cluster is ready.
 * @throws KvorumError no_leader — not within a minute
 */
export async function awaitReady(record: ClusterRecord, signal: AbortSignal): Promise<ClusterStatus> {
  const giveUp = AbortSignal.any([signal, AbortSignal.timeout(CLUSTER_READY_TIMEOUT_MS)]);
  using connections = new ClusterConnections(record);
  const readStatus = (): Promise<ClusterStatus> => readStatusOver(connections, record);
  try {
    await pollStatus(readStatus, giveUp, ({ leader }) => leader !== null);
    await commitOnce(record);
    return await pollStatus(readStatus, giveUp, allCaughtUp);
  } catch (error) {
    throw new KvorumError("no_leader", `the cluster in ${record.directory} started but is not ready to serve`, {
      cause: error,
    });
  }
}

async function pollStatus(
  readStatus: () => Promise<ClusterStatus>,
  signal: AbortSignal,
  isEnough: (status: ClusterStatus) => boolean,
): Promise<ClusterStatus> {
  for (;;) {
    const status = await readStatus();
    if (isEnough(status)) {
      return status;
    }
    await delay(POLL_INTERVAL_MS, undefined, { signal });
  }
}

async function commitOnce(record: ClusterRecord): Promise<void> {
  await using kv = await openKv(record.datacenters.map(grpcAddressOf), {
    region: record.topology.primaryRegion,
    timeoutMs: CLUSTER_READY_TIMEOUT_MS,
    ...record.access,
  });
  await kv.delete(READY_KEY);
}

function allCaughtUp({ leader, datacenters }: ClusterStatus): boolean {
  const committed = datacenters.find(({ datacenter }) => datacenter === leader)?.node?.commitIndex;
  return committed !== undefined && datacenters.every(({ node }) => node !== null && node.appliedIndex >= committed);
}
