// A forced failover that got promises and never began its epoch. A promise is permanent, so the nodes that gave one take no part in
// the old epoch, however healthy they are. Only another forced failover, or a new disk, releases them.
import type { DatacenterId, Region } from "@kvorum/base";
import { findLeader } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { findServingLeader } from "../operator/forced-failover.ts";
import { replaceDiskAdvice } from "./replace-disk.ts";
import type { CommandContext } from "./situation.ts";
import { describeTakeover, planTakeover } from "./takeover.ts";

export interface UnfinishedFailover {
  readonly epoch: number;
  /** The claimant's region or, if it does not respond, that of a node that promised. */
  readonly toRegion: Region;
  readonly frozen: readonly DatacenterId[];
  /** Set if the cluster does not need the data of the frozen nodes, so that another forced failover would only risk writes. */
  readonly leftoverAdvice: string | null;
  /** Set if the claimant does not respond. It may have begun the epoch, and have the only copy of its writes. */
  readonly silentClaimant: string | null;
}

/** This check cannot tell an interrupted failover from one that is still running. */
export function findUnfinishedFailover(nodes: readonly ClusterNodeStatus[]): UnfinishedFailover | null {
  const epochOf = ({ runtime }: ClusterNodeStatus): number => runtime?.promisedEpoch ?? 0;
  const begun = Math.max(...nodes.map(({ epoch }) => epoch));
  // A wiped node adopts the highest epoch that it hears of as a promise. That epoch may have begun at a node that does not respond.
  const isKnownNotBegun = ({ runtime }: ClusterNodeStatus): boolean =>
    findLeader(nodes) !== undefined && nodes.some(({ datacenter }) => datacenter === runtime?.promisedTo);
  const frozen = nodes.filter((node) => epochOf(node) > begun && (node.lastIndex > 0 || isKnownNotBegun(node)));

  const [latest] = frozen.toSorted((a, b) => epochOf(b) - epochOf(a));
  if (latest === undefined) {
    return null;
  }
  const promisedTo = latest.runtime?.promisedTo || null;
  const claimant = nodes.find(({ datacenter }) => datacenter === promisedTo);
  const { region } = claimant ?? latest;
  const others = nodes.filter((node) => !frozen.includes(node));
  const leader = findLeader(others);
  const regionsOf = (some: readonly ClusterNodeStatus[]): number => new Set(some.map((node) => node.region)).size;
  // Without a lease, the leader may be the one that the operator has declared down. But empty nodes cannot replace it.
  const isOnlyLeftover =
    (leader?.lease?.held === true && 2 * regionsOf(others) > regionsOf(nodes)) ||
    frozen.every(({ lastIndex }) => lastIndex === 0);
  const names = frozen.map(({ datacenter }) => datacenter);
  return {
    epoch: epochOf(latest),
    toRegion: region,
    frozen: names,
    silentClaimant: claimant === undefined ? promisedTo : null,
    leftoverAdvice: isOnlyLeftover ? replaceDiskAdvice(names, nodes) : null,
  };
}

export function describeUnfinishedFailover({ epoch, frozen }: UnfinishedFailover): string {
  return `a forced failover is unfinished: ${frozen.join(", ")} promised epoch ${epoch}, which has not begun, and left the current one`;
}

export function finishFailoverAdvice(
  { toRegion, frozen, leftoverAdvice, silentClaimant }: UnfinishedFailover,
  nodes: readonly ClusterNodeStatus[],
  context: CommandContext,
): string {
  if (leftoverAdvice !== null) {
    return `the cluster does not need their data. Unless the failover is still running: ${leftoverAdvice}`;
  }
  const takeover = planTakeover(nodes, context, { preferred: [toRegion] }) ?? { kind: "failover", region: toRegion };
  const condition =
    silentClaimant === null
      ? "unless it is still running"
      : `${silentClaimant} claimed that epoch and may have begun it: bring it back first. Only if it is lost, with the writes that only it has`;
  if (takeover.kind === "restore" && findServingLeader(nodes) !== undefined) {
    return `${condition}, give it up, since it cannot succeed and the leader serves: ${replaceDiskAdvice(frozen, nodes)}`;
  }
  const step = takeover.kind === "restore" ? ", and if the missing datacenters do not return" : ", finish it";
  return `${condition}${step}: ${describeTakeover(takeover, context)}`;
}
