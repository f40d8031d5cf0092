// The state of every datacenter of a cluster, asked from all nodes at once.
import { learnersOf, votersOf } from "@kvorum/wan";
import type { ClusterStatus } from "../cluster.ts";
import { type DatacenterAnswer, describeCluster } from "../steps/describe-cluster.ts";
import { ClusterConnections } from "./cluster-connections.ts";
import type { ClusterRecord } from "./cluster-record.ts";
import { type LocatedNode, locateNodes } from "./locate-nodes.ts";

/** Asks every node that runs; those that are paused, gone or silent for a second are down. */
export async function readClusterStatus(record: ClusterRecord): Promise<ClusterStatus> {
  using connections = new ClusterConnections(record);
  return await readStatusOver(connections, record);
}

/** The same for who asks again and again. */
export async function readStatusOver(connections: ClusterConnections, record: ClusterRecord): Promise<ClusterStatus> {
  const { topology, configuration } = record;
  const located = await locateNodes(record);
  const answered = await Promise.all(located.map((node) => readStatus(connections, node)));
  const recorded = configuration ?? { voters: votersOf(topology), learners: learnersOf(topology) };
  return describeCluster(answered, { topology, configuration: { ...recorded, outgoing: [] } });
}

async function readStatus(
  connections: ClusterConnections,
  { node: { datacenter, region }, pid, state }: LocatedNode,
): Promise<DatacenterAnswer> {
  // Silence is the answer: the datacenter is down.
  const node = state === "running" ? await connections.statusOf(datacenter).catch(() => null) : null;
  return { datacenter, region, pid, process: state, node };
}
