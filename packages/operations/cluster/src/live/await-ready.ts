// Waits until a new cluster is ready: it has a leader, has committed a write, and every replica has applied it.
import { setTimeout as delay } from "node:timers/promises";
import { KvorumError } from "@kvorum/base";
import { openKv } from "@kvorum/sdk";
import type { ClusterStatus } from "../cluster.ts";
import { findCopyProblem } from "../diagnosis/copy-problems.ts";
import { CLUSTER_READY_TIMEOUT_MS, COPY_PROBLEM_CONFIRMED_MS, POLL_INTERVAL_MS } from "../limits.ts";
import { ClusterConnections } from "./cluster-connections.ts";
import { type ClusterRecord, grpcAddressOf } from "./cluster-record.ts";
import { readStatusOver } from "./cluster-status.ts";
import { situationOf } from "./read-situation.ts";

/** Whether `awaitReady` has failed because the nodes' data disagree. The nodes must run for the error's remedy. */
export function needsOperator(thrown: unknown): thrown is KvorumError {
  return thrown instanceof KvorumError && thrown.details.needsOperator === true;
}

/**
 * Returns the status once the cluster is ready.
 * @throws KvorumError no_leader — not within a minute, or at once if waiting cannot help
 */
export async function awaitReady(record: ClusterRecord, signal: AbortSignal): Promise<ClusterStatus> {
  const giveUp = AbortSignal.any([signal, AbortSignal.timeout(CLUSTER_READY_TIMEOUT_MS)]);
  using connections = new ClusterConnections(record);
  let soundAtMs = performance.now();
  const readStatus = async (): Promise<ClusterStatus> => {
    const status = await readStatusOver(connections, record);
    const nodes = status.datacenters.flatMap(({ node }) => node ?? []);
    const isComplete = nodes.length === status.datacenters.length;
    const problem = isComplete ? findCopyProblem(nodes, situationOf(record, status, record.directory)) : null;
    soundAtMs = problem === null ? performance.now() : soundAtMs;
    if (problem !== null && performance.now() - soundAtMs >= COPY_PROBLEM_CONFIRMED_MS) {
      const message = `the cluster in ${record.directory} cannot serve: ${problem.detail}`;
      throw new KvorumError("no_leader", message, { remedy: problem.remedy, details: { needsOperator: true } });
    }
    return status;
  };
  try {
    await pollStatus(readStatus, giveUp, ({ leader }) => leader !== null);
    await commitOnce(record);
    return await pollStatus(readStatus, giveUp, allCaughtUp);
  } catch (error) {
    if (needsOperator(error)) {
      throw error;
    }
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
  // An empty commit takes the full write path, and touches no key of a restarted cluster.
  await kv.atomic().commit();
}

function allCaughtUp({ leader, datacenters }: ClusterStatus): boolean {
  const committed = datacenters.find(({ datacenter }) => datacenter === leader)?.node?.commitIndex;
  return (
    committed !== undefined &&
    datacenters.every(({ node }) => node !== null && node.appliedIndex >= committed && !node.whyUnreadable)
  );
}
