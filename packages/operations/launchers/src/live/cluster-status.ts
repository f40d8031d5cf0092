// The state of every datacenter of a cluster, asked from all nodes at once.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { type ClusterStatus, type DatacenterAnswer, describeCluster } from "@kvorum/cluster";
import { learnersOf, votersOf } from "@kvorum/wan";
import { SLOW_STATUS_TIMEOUT_MS } from "../limits.ts";
import { type LocatedNode, locateNodes } from "./call-nodes.ts";
import type { Answered, ClusterConnections } from "./cluster-connections.ts";
import type { ClusterRecord } from "./cluster-record.ts";

/**
 * Queries every running node; those that are paused, gone or unresponsive for a second are down.
 * @throws KvorumError unauthenticated, permission_denied, unreachable — none responds, because of a token or
 * certificate
 */
export async function readClusterStatus(record: ClusterRecord): Promise<ClusterStatus> {
  using connections = await connect(record);
  return await readStatusOver(connections, record);
}

/**
 * The same for display: a datacenter whose process is known to run is slow if it does not answer in time, and not down.
 * @param waitsForSlow asks the slow ones again, with a longer timeout
 */
export async function readStatusWithSlow(
  record: ClusterRecord,
  {
    disconnected = [],
    waitsForSlow,
  }: { readonly disconnected?: readonly DatacenterId[] | undefined; readonly waitsForSlow: boolean },
): Promise<ClusterStatus> {
  using connections = await connect(record);
  const located = await locateNodes(record);
  const slow = new Set<DatacenterId>();
  const answers = await connections.askAll(async (connection, datacenter) => {
    const { state, pid = null } = located.find(({ node }) => node.datacenter === datacenter) ?? {};
    try {
      return state === "running" ? await connections.statusOf(datacenter) : null;
    } catch (error) {
      // Without a pid, as on another host, a timeout may also mean that the node is down.
      if (KvorumError.from(error).code !== "deadline_exceeded" || pid === null || disconnected.includes(datacenter)) {
        throw error;
      }
      slow.add(datacenter);
      return waitsForSlow ? await connection.getStatus(SLOW_STATUS_TIMEOUT_MS) : null;
    }
  });
  const status = describeRecord(record, located, answers);
  return { ...status, datacenters: status.datacenters.map((it) => ({ ...it, isSlow: slow.has(it.datacenter) })) };
}

/** Like readClusterStatus, over existing connections, for polling. */
export async function readStatusOver(connections: ClusterConnections, record: ClusterRecord): Promise<ClusterStatus> {
  const located = await locateNodes(record);
  const running = located.filter(({ state }) => state === "running").map(({ node }) => node.datacenter);
  const answers = await connections.askAll(async (_, id) => (running.includes(id) ? connections.statusOf(id) : null));
  return describeRecord(record, located, answers);
}

/** The status from responses that the caller has collected. */
export function describeRecord(
  { topology, configuration }: Pick<ClusterRecord, "topology" | "configuration">,
  located: readonly (Omit<LocatedNode, "node"> & {
    readonly node: Pick<LocatedNode["node"], "datacenter" | "region">;
  })[],
  answers: readonly Omit<Answered<DatacenterAnswer["node"]>, "answered">[],
): ClusterStatus {
  const answered = located.map(({ node: { datacenter, region }, pid, state }): DatacenterAnswer => {
    const { answer = null, refusal } = answers.find((one) => one.datacenter === datacenter) ?? {};
    return { datacenter, region, pid, process: state, node: answer, ...(refusal && { refusal: refusal.message }) };
  });
  const recorded = configuration ?? { voters: votersOf(topology), learners: learnersOf(topology) };
  return describeCluster(answered, { topology, configuration: { ...recorded, outgoing: [] } });
}

/** Loads gRPC on demand: finding a cluster and reading its data do not need it. */
async function connect(record: ClusterRecord): Promise<ClusterConnections> {
  return new (await import("./cluster-connections.ts")).ClusterConnections(record);
}
