// Adds a local datacenter to a running cluster, or removes one with its process and data.
import { mkdir, rm } from "node:fs/promises";
import type { DatacenterId, Region } from "@kvorum/base";
import { runningNodes, withAdmin } from "../call-nodes.ts";
import { awaitMembersAgreed, type ChangeRun, changeConfiguration, configurationFrom, without } from "../change-run.ts";
import { ClusterConnections } from "../cluster-connections.ts";
import {
  type ClusterRecord,
  type DatacenterRecord,
  grpcAddressOf,
  httpUrlOf,
  mustFindDatacenter,
} from "../cluster-record.ts";
import { withConfiguration, withMember } from "../membership.ts";
import { awaitCaughtUp } from "../promote-datacenter.ts";
import { removeFromCluster } from "../remove-from-cluster.ts";
import { pathsOf } from "./datacenter-paths.ts";
import { findFreePorts } from "./free-ports.ts";
import { startNode } from "./node-process.ts";
import { stopNode } from "./stop-cluster.ts";

const LOOPBACK = "127.0.0.1";

/**
 * Returns once the datacenter is a learner in the configuration and has caught up. A failed start leaves nothing
 * behind.
 * @throws KvorumError invalid_argument, invalid_config — the name is taken, or no link to the region is known
 * @throws KvorumError unreachable, deadline_exceeded — as reconcile does
 */
export async function addDatacenter(
  run: ChangeRun,
  place: { readonly datacenter: DatacenterId; readonly region: Region },
): Promise<ChangeRun> {
  const { record, onProgress } = run;
  const [grpcPort = 0, httpPort = 0] = await findFreePorts([0, 0], LOOPBACK);
  const node: DatacenterRecord = { ...place, host: LOOPBACK, grpcPort, httpPort };
  const present = await presentConfiguration(record);
  const { datacenter } = node;
  // It starts as a learner before the log says so, which is safe because it has no vote.
  const grown = withConfiguration(withMember(record, node), {
    ...present,
    learners: [...present.learners, datacenter],
  });
  try {
    await mkdir(pathsOf(grown, datacenter).data, { recursive: true });
    await grown.site.saveMembership(grown);
    onProgress(`notifying ${record.datacenters.length} datacenters of ${datacenter}`);
    await announceMember(record, node);
    onProgress(`starting ${datacenter}`);
    await startNode(grown, node, { signal: run.signal });
  } catch (error) {
    await undo(record, node);
    throw error;
  }
  const joined = await changeConfiguration({ ...run, record: grown }, ({ voters, learners }) => ({
    voters,
    learners: [...without(learners, datacenter), datacenter],
  }));
  await awaitCaughtUp({ ...run, record: joined }, datacenter);
  await awaitMembersAgreed({ ...run, record: joined });
  return { ...run, record: joined };
}

async function presentConfiguration(record: ClusterRecord): Promise<ReturnType<typeof configurationFrom>> {
  using connections = new ClusterConnections(record);
  return configurationFrom(await connections.mustGetStatuses());
}

/** Nodes that are down read it from their settings when they start. */
async function announceMember(record: ClusterRecord, node: DatacenterRecord): Promise<void> {
  const { datacenter, region } = node;
  const member = { datacenter, region, grpc: grpcAddressOf(node), http: httpUrlOf(node) };
  const others = await runningNodes(record);
  await Promise.all(others.map((other) => withAdmin(other, (admin) => admin.addMember(member))));
}

async function undo(record: ClusterRecord, node: DatacenterRecord): Promise<void> {
  await record.site.saveMembership(record);
  const others = await runningNodes(record);
  await Promise.allSettled(others.map((other) => withAdmin(other, (admin) => admin.removeMember(node.datacenter))));
  await rm(pathsOf(record, node.datacenter).directory, { recursive: true, force: true });
}

/** Returns once nothing is left of it. @throws KvorumError — as removeFromCluster does */
export async function removeDatacenter(
  run: ChangeRun,
  datacenter: DatacenterId,
  { force }: { readonly force: boolean },
): Promise<void> {
  const stop = (): Promise<unknown> => {
    run.onProgress(`stopping ${datacenter}`);
    return stopNode(run.record, mustFindDatacenter(run.record, datacenter));
  };
  await removeFromCluster(run, datacenter, { force, stop });
  await rm(pathsOf(run.record, datacenter).directory, { recursive: true, force: true });
}
