// `kvorum failover`, on any cluster: the checks before a failover, and the advice if it is refused.
import { KvorumError } from "@kvorum/base";
import { findLeader } from "@kvorum/replica";
import type { Cluster, ClusterNodeStatus, Failover, FailoverRequest, Run } from "../cluster.ts";
import { findMissingVoters, findUnfinishedMove } from "../diagnosis/leader-problems.ts";
import { lostMajorityAdvice, needsPrimaryDown } from "../diagnosis/lost-regions.ts";
import { findOtherTakeover } from "../diagnosis/takeover.ts";
import { findUnfinishedFailover } from "../diagnosis/unfinished-failover.ts";

export interface FailoverCommand extends FailoverRequest {
  /** The suffix that points a suggested command at this cluster. */
  readonly clusterFlag: string;
  readonly isOnHosts?: boolean;
}

export interface CheckedFailover extends Failover {
  /** What the new primary region needs before it can serve; null if nothing is known to be missing. */
  readonly advice: string | null;
}

/** @throws KvorumError invalid_argument — there is nothing to do; or as Cluster.failOver does */
export async function checkAndFailOver(
  cluster: Pick<Cluster, "status" | "failOver">,
  { clusterFlag, isOnHosts = false, ...request }: FailoverCommand,
  run: Run,
): Promise<CheckedFailover> {
  const { primaryRegion, datacenters } = await cluster.status();
  const nodes = datacenters.flatMap(({ node }) => node ?? []);
  if (primaryRegion === request.to && !needsRepair(nodes, request)) {
    const remedy = lostMajorityAdvice(nodes, clusterFlag) ?? "kvorum status shows the other regions";
    throw new KvorumError("invalid_argument", `${request.to} is already the primary region`, { remedy });
  }
  try {
    const failover = await cluster.failOver(request, run);
    // A pause is measured up to an acknowledged write, which proves that the region serves.
    const isKnownToServe = failover.pauseMs !== null;
    const after = isKnownToServe ? [] : (await cluster.status()).datacenters;
    return {
      ...failover,
      advice: lostMajorityAdvice(
        after.flatMap(({ node }) => node ?? []),
        clusterFlag,
      ),
    };
  } catch (error) {
    const { code, message } = KvorumError.from(error);
    const regionsInFile = new Set(datacenters.map(({ region }) => region)).size;
    const context = { clusterFlag, isOnHosts, needsPrimaryDown: needsPrimaryDown(nodes, regionsInFile) };
    const remedy =
      code === "epoch_refused"
        ? (lostMajorityAdvice(nodes, clusterFlag) ?? findOtherTakeover(nodes, context, request))
        : null;
    throw remedy === null ? error : new KvorumError(code, message, { remedy, cause: error });
  }
}

/** Whether a failover to the primary region itself has something to do. */
function needsRepair(nodes: readonly ClusterNodeStatus[], { force = false }: FailoverRequest): boolean {
  const leader = findLeader(nodes);
  return force
    ? nodes.length > 0 && (leader === undefined || findUnfinishedFailover(nodes) !== null)
    : leader !== undefined && (findMissingVoters(leader, nodes).length > 0 || findUnfinishedMove(nodes, "") !== null);
}
