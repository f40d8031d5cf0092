// Admin calls to individual nodes, each over its own connection.
import { KvorumError, mustExist } from "@kvorum/base";
import type { AdminConnection } from "@kvorum/protocol";
import { type ClusterRecord, type DatacenterRecord, type FoundNode, grpcAddressOf } from "./cluster-record.ts";
import { findRefusal, isGone } from "./refusal.ts";
import { isServing } from "./serving.ts";

/** Runs one exchange with a node and closes the connection whatever happens. */
export async function withAdmin<T>(
  node: DatacenterRecord,
  exchange: (admin: AdminConnection) => Promise<T>,
): Promise<T> {
  // Loads gRPC on demand: finding a cluster and reading its data do not need it.
  const { connectAdmin } = await import("@kvorum/protocol/admin");
  const admin = connectAdmin(grpcAddressOf(node), node.access?.());
  try {
    return await exchange(admin);
  } finally {
    admin.close();
  }
}

/**
 * Like withAdmin, but returns null for a node that is starting or has exited; a local one gets the saved faults when it starts.
 * A remote node restarts without its faults. The exchange must be idempotent: it may be retried.
 */
export async function callNode<T>(
  record: ClusterRecord,
  node: DatacenterRecord,
  exchange: (admin: AdminConnection) => Promise<T>,
): Promise<T | null> {
  const isRemote = record.site.kind === "hosts";
  for (let mayRetry = !isRemote; ; mayRetry = false) {
    try {
      // A connection to a node that has restarted may fail once.
      return await (mayRetry && node.connection ? exchange(node.connection) : withAdmin(node, exchange));
    } catch (thrown) {
      if (isRemote ? isGone(thrown) : !(await isServing(node))) {
        return null;
      }
      // The node may have started or resumed between the call and the health check.
      const error = KvorumError.from(thrown);
      if (!(mayRetry && isUnanswered(error))) {
        throw findRefusal(error, node) ?? nodeCallError(error, node);
      }
    }
  }
}

/** The datacenters whose process is running and not paused. */
export async function runningNodes(record: ClusterRecord): Promise<readonly DatacenterRecord[]> {
  const located = await locateNodes(record);
  return located.filter(({ state }) => state === "running").map(({ node }) => node);
}

function isUnanswered({ code }: KvorumError): boolean {
  return code === "unreachable" || code === "deadline_exceeded";
}

function nodeCallError(error: KvorumError, { datacenter }: DatacenterRecord): KvorumError {
  return isUnanswered(error)
    ? new KvorumError(error.code, `${datacenter} was not updated: ${error.message}`, {
        remedy: "the reachable nodes were updated; run the command again when it is reachable",
        cause: error,
      })
    : error;
}

export interface LocatedNode extends FoundNode {
  readonly node: DatacenterRecord;
}

/** In the order of the record. */
export async function locateNodes(record: ClusterRecord): Promise<readonly LocatedNode[]> {
  const found = await record.site.find(record);
  return record.datacenters.map((node, i) => ({ node, ...mustExist(found[i], node.datacenter) }));
}
