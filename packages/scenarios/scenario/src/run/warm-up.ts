// Runs the data path of every live node before the load, so that V8 has compiled it by the time that it is measured.
// It writes one key, and deletes it afterwards.
import type { Cluster, ClusterNodeStatus } from "@kvorum/cluster";
import type { KvObserver } from "@kvorum/sdk";
import { createLatencyMatrix } from "@kvorum/wan";
import { OPERATION_TIMEOUT_MS, PROBE_KEY_PART, QUIESCE_TIMEOUT_MS, WARM_UP } from "../limits.ts";

const KEY = [PROBE_KEY_PART, "warm-up"] as const;

/** Never rejects: a cluster that cannot serve fails the run later, with a better message. */
export async function warmUp(
  cluster: Cluster,
  statuses: readonly ClusterNodeStatus[],
  signal: AbortSignal,
  observer: KvObserver | undefined,
): Promise<void> {
  const { clock } = cluster;
  const untilMs = clock.nowMs() + WARM_UP.durationMsMax;
  // The datacenters of a process warm up the same code.
  const groupSizes = statuses.map(
    ({ datacenter }) => cluster.sharedProcesses?.find((group) => group.includes(datacenter))?.length ?? 1,
  );
  const rounds = WARM_UP.rounds / Math.min(...groupSizes);
  // The run waits until a delayed region has applied these writes.
  const isWorthWaiting = statuses.every(({ replicationDelayMs = 0 }) => replicationDelayMs <= QUIESCE_TIMEOUT_MS);
  const mayWrite = isWorthWaiting && (await hasSpareBandwidth(cluster).catch(() => false));
  await Promise.allSettled(
    statuses.map(async ({ datacenter, region, role }) => {
      using client = await cluster.openClient({
        datacenter,
        region,
        observer,
        name: "warm-up",
        timeoutMs: OPERATION_TIMEOUT_MS,
      });
      const isWriter = role === "leader" && mayWrite;
      for (let round = 0; round < rounds && clock.nowMs() < untilMs && !signal.aborted; round++) {
        await Promise.all([
          client.get(KEY, { consistency: "eventual" }),
          ...(isWriter ? [client.set(KEY, new Uint8Array(WARM_UP.valueBytes)), client.get(KEY)] : []),
          clock.sleepUntil(clock.nowMs() + WARM_UP.roundMsMin, signal),
        ]);
      }
      if (isWriter) {
        await client.delete(KEY);
      }
    }),
  );
}

/** On a thin or faulty link, the writes would leave a backlog for the run to measure. */
async function hasSpareBandwidth(cluster: Cluster): Promise<boolean> {
  const { settings } = createLatencyMatrix(cluster.topology);
  const links = cluster.nodes.flatMap((from) => cluster.nodes.map((to) => settings(from.datacenter, to.datacenter)));
  return (
    links.every((link) => link.bandwidthBytesPerSecond >= WARM_UP.bytesPerSecondMin && link.lossPercent === 0) &&
    (await cluster.links()).active.length === 0
  );
}
