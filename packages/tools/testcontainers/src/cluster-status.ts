// The status of every datacenter of a cluster.
import type { DatacenterId, Region } from "@kvorum/base";
import type { NodeStatus } from "@kvorum/protocol";
import { findLeader } from "@kvorum/replica";
import type { ContainerState, StartedDatacenter } from "./started-datacenter.ts";

export interface DatacenterStatus {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly container: ContainerState;
  /** null: it did not answer within a second. */
  readonly node: NodeStatus | null;
}

export interface ClusterStatus {
  /** The leader of the latest term in the latest epoch among the responses; null if there is none. */
  readonly leader: DatacenterId | null;
  readonly datacenters: readonly DatacenterStatus[];
}

export async function readClusterStatus(datacenters: readonly StartedDatacenter[]): Promise<ClusterStatus> {
  const statuses = await Promise.all(datacenters.map(readStatus));
  const leader = findLeader(statuses.flatMap(({ node }) => (node === null ? [] : [node])));
  return { leader: leader?.datacenter ?? null, datacenters: statuses };
}

async function readStatus(started: StartedDatacenter): Promise<DatacenterStatus> {
  const { datacenter, region } = started;
  const container = await started.state();
  const node = container === "running" ? await started.status() : null;
  return { datacenter, region, container, node };
}
