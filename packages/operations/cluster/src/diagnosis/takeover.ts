// How the nodes that respond can serve again without the others: by a forced failover that waits for the old primary's lease; else by one
// that relies on the operator's assertion (--primary-down); else by a backup and a restore. The claim's own rule decides whether a
// failover can succeed.

import type { DatacenterId, Region } from "@kvorum/base";
import { type Member, membersOf, votersOf } from "@kvorum/raft";
import { canClaimSucceed, caughtUpIndexOf, findLeader } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { VOTERS_TO_LOSE_ONE_MIN } from "../limits.ts";
import { findNewest } from "../operator/find-newest.ts";
import { claimCandidates, findServingLeader, findWhyNotViable, needsForce } from "../operator/forced-failover.ts";
import { lacksLeaseMajority } from "../operator/member-lists.ts";
import type { CommandContext } from "./situation.ts";

export type Takeover =
  | { readonly kind: "failover"; readonly region: Region }
  | {
      readonly kind: "primary_down";
      readonly region: Region;
      /** The members that do not respond. */
      readonly silent: readonly DatacenterId[];
      readonly voters: readonly DatacenterId[];
      /** The members of lost regions, without whose removal the new leader gets no lease. */
      readonly toRemove: readonly DatacenterId[];
    }
  | { readonly kind: "restore"; readonly source: DatacenterId; readonly silent: readonly DatacenterId[] };

interface TakeoverOptions {
  /** Tried first, in this order. */
  readonly preferred: readonly Region[];
  /** Default: every node reaches every other. */
  readonly reaches?: (from: DatacenterId, to: DatacenterId) => boolean;
}

/** Null if no node that responds has data, or while the data of a voter without its directory can still be saved. */
export function planTakeover(
  nodes: readonly ClusterNodeStatus[],
  context: CommandContext,
  options: TakeoverOptions,
): Takeover | null {
  if (nodes.some(({ isDirectoryLost, role }) => isDirectoryLost && role !== "learner")) {
    return null;
  }
  const newest = findNewest(nodes.filter(({ removal, lastIndex }) => removal === null && lastIndex > 0));
  const names = (newest === undefined ? nodes : [newest]).flatMap(({ configuration }) => membersOf(configuration));
  const silent = [...new Set(names)].filter((name) => !nodes.some(({ datacenter }) => datacenter === name));
  const [source] = nodes
    .filter(({ appliedIndex, diverged }) => appliedIndex > 0 && diverged === null)
    .toSorted(
      (a, b) =>
        Number(a.removal !== null) - Number(b.removal !== null) ||
        b.epoch - a.epoch ||
        caughtUpIndexOf(b) - caughtUpIndexOf(a),
    );
  const failover = newest && planFailover({ nodes, newest, silent }, context, options);
  return failover ?? (source === undefined ? null : { kind: "restore", source: source.datacenter, silent });
}

interface Survivors {
  readonly nodes: readonly ClusterNodeStatus[];
  readonly newest: ClusterNodeStatus;
  readonly silent: readonly DatacenterId[];
}

function planFailover(
  { nodes, newest, silent }: Survivors,
  context: CommandContext,
  { preferred, reaches = () => true }: TakeoverOptions,
): Takeover | undefined {
  const members = membersFrom(newest, nodes, context);
  const responding = nodes.map(({ datacenter }) => datacenter);
  // An empty node promises nothing until others, in a majority of the regions, have told it what it may have forgotten.
  const promising = nodes.filter(
    ({ datacenter, diverged, removal, isDirectoryLost, lastIndex }) =>
      !isDirectoryLost &&
      diverged === null &&
      removal === null &&
      members.some((member) => member.datacenter === datacenter) &&
      (lastIndex > 0 ||
        !lacksLeaseMajority(
          newest,
          responding.filter((name) => name !== datacenter),
        )),
  );
  const isMajorityDown = lacksLeaseMajority(newest, responding);
  const serving = findServingLeader(nodes);
  const canSucceed = (region: Region, isPrimaryDown: boolean): boolean => {
    const [self] = claimCandidates(promising, region);
    if (self === undefined) {
      return false;
    }
    const answered = new Set(
      promising.map(({ datacenter }) => datacenter).filter((name) => reaches(self.datacenter, name)),
    );
    if (serving !== undefined) {
      const isNeeded =
        !reaches(self.datacenter, serving.datacenter) || needsForce(nodes, region, Number.POSITIVE_INFINITY);
      if (!isNeeded || findWhyNotViable({ claimant: self, statuses: nodes, isPrimaryDown }, [...answered]) !== null) {
        return false;
      }
    }
    return canClaimSucceed(
      { self, members, isPrimaryDown, isMajorityDown, isLeaseNeeded: !context.needsPrimaryDown },
      answered,
    );
  };
  const regions = [...new Set([...preferred, ...nodes.map(({ region }) => region)])];
  const safe = regions.find((region) => canSucceed(region, false));
  if (safe !== undefined) {
    return { kind: "failover", region: safe };
  }
  const region = regions.find((it) => canSucceed(it, true));
  const lost = members.filter((member) =>
    members.every((it) => it.region !== member.region || silent.includes(it.datacenter)),
  );
  const toRemove = isMajorityDown ? lost.map(({ datacenter }) => datacenter) : [];
  return region && { kind: "primary_down", region, silent, voters: votersOf(newest.configuration), toRemove };
}

/** The cluster file stands in for a log that does not have the regions yet. */
function membersFrom(
  newest: ClusterNodeStatus,
  nodes: readonly ClusterNodeStatus[],
  { topology }: CommandContext,
): readonly Member[] {
  const listed = topology?.regions.flatMap(({ region, datacenters }) =>
    datacenters.map((datacenter) => ({ datacenter, region })),
  );
  return newest.members.length > 0 ? newest.members : (listed ?? nodes);
}

/** The regions in their given order, but first those in which enough nodes respond to tolerate the loss of a voter. */
export function largeRegionsFirst(regions: readonly Region[], nodes: readonly ClusterNodeStatus[]): readonly Region[] {
  const isLarge = (region: Region): number =>
    Number(nodes.filter((node) => node.region === region).length >= VOTERS_TO_LOSE_ONE_MIN);
  return regions.toSorted((a, b) => isLarge(b) - isLarge(a));
}

/** The steps, with what the operator must verify first and what is lost. A failover that waits for the lease is only its command. */
export function describeTakeover(takeover: Takeover, { clusterFlag, isOnHosts = false }: CommandContext): string {
  if (takeover.kind === "failover") {
    return `kvorum failover --to ${takeover.region} --force${clusterFlag}`;
  }
  const silent = takeover.silent.join(", ");
  const loss = silent === "" ? "Writes that no member has are lost" : `Writes that only ${silent} received are lost`;
  if (takeover.kind === "restore") {
    const cause = silent === "" ? "no forced failover can succeed" : `no forced failover can succeed without ${silent}`;
    const unlist =
      silent === ""
        ? ""
        : `take ${silent} out of the cluster file and every host's topology and peers for good, since they would serve their old data as a second cluster; `;
    return (
      `${cause}, so restore the newest copy. ${loss}, and those that ${takeover.source} has not applied. ` +
      `Save it with kvorum backup last-copy.backup --datacenter ${takeover.source}${clusterFlag}; ${unlist}` +
      `run kvorum restore last-copy.backup --data restored${isOnHosts ? clusterFlag : ""}; stop all nodes, and start each on its restored directory`
    );
  }
  const { region, voters, toRemove } = takeover;
  const check =
    silent === ""
      ? `no other host runs as ${voters.join(", ")}`
      : `${silent} ${takeover.silent.length === 1 ? "is down and stays" : "are down and stay"} down`;
  const remove = toRemove.length === 0 ? "" : `, and then ${removalSteps(toRemove, clusterFlag)}`;
  return (
    `first verify that ${check}, or two leaders may acknowledge writes. ${loss}. ` +
    `Then run kvorum failover --to ${region} --force --primary-down${clusterFlag}${remove}`
  );
}

/** For a refused failover: what can succeed instead. Null while a leader responds, whose own problems come first. */
export function findOtherTakeover(
  nodes: readonly ClusterNodeStatus[],
  context: CommandContext,
  refused: { readonly to: Region; readonly isPrimaryDown?: boolean | undefined },
): string | null {
  const takeover = findLeader(nodes) === undefined ? planTakeover(nodes, context, { preferred: [refused.to] }) : null;
  const isSame =
    takeover?.kind !== "restore" &&
    takeover?.region === refused.to &&
    (takeover.kind === "failover" || refused.isPrimaryDown);
  return takeover === null || isSame
    ? null
    : `restore the missing datacenters; or, if they are lost: ${describeTakeover(takeover, context)}`;
}

export function removalSteps(names: readonly DatacenterId[], clusterFlag: string): string {
  return `run kvorum datacenter remove NAME --force${clusterFlag} for each of ${names.join(", ")}`;
}
