// What `status` and `doctor` say when the copies of one history disagree, after disks were lost, rolled back or cloned.

import type { DatacenterId } from "@kvorum/base";
import { membersOf } from "@kvorum/raft";
import { caughtUpIndexOf, findLeader, type PeerConflict, RAFT_TIMING } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { findNewest } from "../operator/find-newest.ts";
import { isStoppedByHistory } from "../operator/histories.ts";
import { replaceDiskSteps } from "./replace-disk.ts";
import type { ClusterProblem, CommandContext } from "./situation.ts";
import { describeTakeover, planTakeover } from "./takeover.ts";

/** Only the first problem is reported, because it makes the evidence for the later ones unreliable. */
export function findCopyProblem(nodes: readonly ClusterNodeStatus[], context: CommandContext): ClusterProblem | null {
  const members = nodes.filter(({ removal }) => removal === null);
  return (
    duplicateHost(members, context) ??
    forkedCopies(nodes, context) ??
    votersWithoutData(members, context) ??
    membersWithoutData(nodes, context) ??
    unreachableCopy(members, context) ??
    unreachableEpoch(members, context)
  );
}

/** The node with the latest commit among those that a forced failover could use. */
function findNewestCopy(nodes: readonly ClusterNodeStatus[]): ClusterNodeStatus | undefined {
  return nodes
    .filter(({ lastIndex, diverged, removal }) => lastIndex > 0 && diverged === null && removal === null)
    .toSorted(
      (a, b) => b.epoch - a.epoch || committedOf(b) - committedOf(a) || Number(a.isRecovering) - Number(b.isRecovering),
    )
    .at(0);
}

/** How to serve from the nodes that respond. That discards what only the silent members have. Null if no node has data. */
export function findTakeoverAdvice(nodes: readonly ClusterNodeStatus[], context: CommandContext): string | null {
  const newest = findNewestCopy(nodes);
  const takeover = planTakeover(nodes, context, { preferred: newest === undefined ? [] : [newest.region] });
  const silent =
    newest === undefined ? [] : membersOf(newest.configuration).filter((name) => !namesOf(nodes).includes(name));
  const caveat =
    silent.length === 0
      ? ""
      : `${silent.join(", ")} may have newer writes, which a failover without them discards: bring them back first, and run doctor again. If they are lost, then `;
  return takeover && `${caveat}to write again: ${describeTakeover(takeover, context)}`;
}

function duplicateHost(nodes: readonly ClusterNodeStatus[], { clusterFlag }: CommandContext): ClusterProblem | null {
  // An empty node has joined no history, so it is not told. But it cannot be the leader that a peer hears.
  const empty = namesOf(nodes.filter(({ history, lastIndex }) => history === null && lastIndex === 0));
  const misled = nodes.flatMap(({ datacenter: peer, leader, silenceMs }) =>
    leader !== null && empty.includes(leader) && silenceMs !== null && silenceMs < RAFT_TIMING.electionTimeoutMs
      ? [{ node: leader, peer }]
      : [],
  );
  const [first] = [...conflictsOfKind(nodes, "duplicate"), ...misled];
  if (first === undefined) {
    return null;
  }
  const { node, peer } = first;
  return {
    verdict: "bad",
    detail: `two hosts run as ${node}: ${peer} reaches another one than the cluster file names`,
    remedy: `if the cluster file is right, stop every other host that runs as ${node}, keep its data, correct the peers of ${peer}, and run: kvorum datacenter add ${node}${clusterFlag}`,
  };
}

function forkedCopies(nodes: readonly ClusterNodeStatus[], { clusterFlag }: CommandContext): ClusterProblem | null {
  const forks = conflictsOfKind(nodes, "forked").filter(({ peer }) =>
    nodes.some(({ datacenter }) => datacenter === peer),
  );
  const [first] = forks;
  if (first === undefined) {
    return null;
  }
  const opposedTo = (name: string): readonly ClusterNodeStatus[] =>
    nodes
      .filter(({ datacenter }) =>
        forks.some(
          ({ node, peer }) => (node === name && peer === datacenter) || (peer === name && node === datacenter),
        ),
      )
      .toSorted((a, b) => caughtUpIndexOf(b) - caughtUpIndexOf(a));
  const sides = [opposedTo(first.node), opposedTo(first.peer)];
  const describe = (side: readonly ClusterNodeStatus[]): string => {
    const atMs = side[0]?.history?.lastCommitAtMs;
    return `${namesOf(side).join(", ")} (${atMs ? `last write ${new Date(atMs).toISOString()}` : "last write unknown"})`;
  };
  const giveUp = (side: readonly ClusterNodeStatus[]): string =>
    `to give up the copy at ${namesOf(side).join(", ")}: save it with kvorum backup given-up.backup --datacenter ${side[0]?.datacenter}${clusterFlag}, then ${replaceDiskSteps(namesOf(side))}`;
  return {
    verdict: "bad",
    detail: `two copies of the data have different commits, as after the rollback or loss of disks: ${sides.map(describe).join(" and ")}`,
    remedy: [
      "each may have acknowledged writes that the other lacks, so kvorum does not choose. Give up one, and run doctor again",
      ...sides.map(giveUp),
    ].join("\n"),
  };
}

/** Voters elect no leader while they lack a member's commits, so only a forced failover resumes the cluster. */
function votersWithoutData(nodes: readonly ClusterNodeStatus[], context: CommandContext): ClusterProblem | null {
  const survivor = findNewestCopy(nodes);
  if (survivor === undefined || findLeader(nodes) !== undefined) {
    return null;
  }
  const { voters } = survivor.configuration;
  const present = nodes.filter(({ datacenter }) => voters.includes(datacenter));
  const lost = present.filter((node) => isStoppedByHistory(node) || node.isRecovering || node.lastIndex === 0);
  const behind = present.filter(
    (node) => !lost.includes(node) && (node.epoch < survivor.epoch || node.lastIndex < committedOf(survivor)),
  );
  // A voter that does not respond may still have newer data than any learner.
  if (lost.length + behind.length < voters.length) {
    return null;
  }
  const found =
    2 * lost.length > voters.length && !lost.includes(survivor)
      ? `${namesOf(lost).join(", ")} ${lost.length === 1 ? "has lost its disk" : "have lost their disks"}`
      : `${voters.join(", ")} ${voters.length === 1 ? "lacks" : "lack"} committed writes, as after the rollback or loss of disks`;
  return {
    verdict: "bad",
    detail: `the ${voters.length === 1 ? "voter" : "voters"} ${found}, and ${survivor.datacenter} has the newest copy that responds`,
    remedy: findTakeoverAdvice(nodes, context) ?? "bring back the other members, and run doctor again",
  };
}

/** A removed node cannot lead, so its data returns to service only through a restore. */
function membersWithoutData(
  nodes: readonly ClusterNodeStatus[],
  { clusterFlag, isOnHosts = false }: CommandContext,
): ClusterProblem | null {
  const members = nodes.filter(({ removal }) => removal === null);
  const [holder] = nodes
    .filter(({ removal, lastIndex }) => removal !== null && lastIndex > 0)
    .toSorted((a, b) => b.epoch - a.epoch || committedOf(b) - committedOf(a));
  const expected = members.flatMap(({ configuration }) => membersOf(configuration));
  // A member that does not respond may have newer data.
  const allRespond = expected.length > 0 && expected.every((name) => namesOf(nodes).includes(name));
  if (holder === undefined || !allRespond || members.some(({ lastIndex }) => lastIndex > 0)) {
    return null;
  }
  return {
    verdict: "bad",
    detail: `the members ${namesOf(members).join(", ")} are all empty. ${holder.datacenter} is not a member, and has a copy that may be old`,
    remedy: `if an earlier disk of a member still exists, start that member on it. Otherwise save the copy with kvorum backup last-copy.backup --datacenter ${holder.datacenter}${clusterFlag}, and create the cluster again from it or from a newer backup, with kvorum restore last-copy.backup --data restored${isOnHosts ? clusterFlag : ""}`,
  };
}

/** A node remembers the commits that a peer has reported, also after that peer has stopped or was removed. */
function unreachableCopy(nodes: readonly ClusterNodeStatus[], { clusterFlag }: CommandContext): ClusterProblem | null {
  const isAbsent = ({ peer }: NamedConflict): boolean => !nodes.some(({ datacenter }) => datacenter === peer);
  const conflicts = [...conflictsOfKind(nodes, "forked"), ...conflictsOfKind(nodes, "ahead")].filter(isAbsent);
  const waiting = [...new Set(conflicts.map(({ node }) => node))];
  const voters = findNewest(nodes)?.configuration.voters ?? [];
  const present = namesOf(nodes).filter((name) => voters.includes(name));
  // A minority of the voters may simply lag, and a voter without a conflict may yet be elected.
  if (
    findLeader(nodes) !== undefined ||
    2 * present.length <= voters.length ||
    !present.every((name) => waiting.includes(name))
  ) {
    return null;
  }
  const peers = [...new Set(conflicts.map(({ peer }) => peer))].join(", ");
  return {
    verdict: "bad",
    detail: `${waiting.join(", ")} will not lead without the commits that ${peers} reported, and no such member responds here`,
    remedy: `bring ${peers} back, and run kvorum doctor${clusterFlag}; or, to lose those writes, keep ${peers} stopped and restart ${waiting.join(", ")}`,
  };
}

/** A leader that has heard of a later epoch serves nothing, and cannot join that epoch unless a member has it. */
function unreachableEpoch(nodes: readonly ClusterNodeStatus[], { clusterFlag }: CommandContext): ClusterProblem | null {
  const leader = findLeader(nodes);
  const later = leader?.conflicts?.find(
    ({ kind, epoch }) => kind === "ahead" && nodes.every((node) => node.epoch < epoch),
  );
  if (leader === undefined || later === undefined) {
    return null;
  }
  const peer = later.datacenter;
  const stop = namesOf(nodes).includes(peer) ? `stop every other host that runs as ${peer}` : `keep ${peer} stopped`;
  return {
    verdict: "bad",
    detail: `${leader.datacenter} serves nothing, because ${peer} has called it from epoch ${later.epoch}, which no member that responds is in`,
    remedy: `that epoch has the writes since a forced failover: run ${peer} on the disk that has them, at its address in the cluster file, and run kvorum doctor${clusterFlag}; or, to lose those writes, ${stop} and restart ${leader.datacenter}`,
  };
}

/** `node` reports a conflict with `peer`. */
interface NamedConflict {
  readonly node: DatacenterId;
  readonly peer: DatacenterId;
}

function conflictsOfKind(nodes: readonly ClusterNodeStatus[], kind: PeerConflict["kind"]): readonly NamedConflict[] {
  return nodes.flatMap(({ datacenter: node, conflicts = [] }) =>
    conflicts.filter((conflict) => conflict.kind === kind).map(({ datacenter: peer }) => ({ node, peer })),
  );
}

/** A learner may know of commits that it has not received. */
function committedOf({ commitIndex, lastIndex }: ClusterNodeStatus): number {
  return Math.min(commitIndex, lastIndex);
}

function namesOf(nodes: readonly ClusterNodeStatus[]): readonly DatacenterId[] {
  return nodes.map(({ datacenter }) => datacenter);
}
