// What is wrong with each node, according to its status, and what to do about it. `kvorum status` and `kvorum doctor` both print these.
import { membersOf } from "@kvorum/raft";
import { describeRemoval, findLeader } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { groupByHistory, isStoppedByHistory } from "../operator/histories.ts";
import { lostDirectoryAdvice, replaceDiskAdvice } from "./replace-disk.ts";

export interface Problem {
  readonly verdict: "warning" | "bad";
  /** A datacenter, a link, or the cluster. */
  readonly where: string;
  readonly what: string;
  readonly remedy: string;
}

export interface NodeProblem extends Problem {
  /** The doctor's check that reports it. */
  readonly check: "members" | "settings" | "lag" | "disks" | "faults";
}

const WAIT = "wait for it before you stop another datacenter; if it does not finish, check its link and its disk";

/** In the order of the nodes; empty for a healthy cluster. */
export function nodeProblems(nodes: readonly ClusterNodeStatus[], clusterFlag: string): readonly NodeProblem[] {
  const leader = findLeader(nodes);
  // The epochs of different histories cannot be compared.
  const epoch = groupByHistory(nodes).length > 1 ? 0 : Math.max(...nodes.map((node) => node.epoch));
  const lostEpoch = leader === undefined || epoch <= leader.epoch ? null : findLostEpoch(nodes, leader);
  const wait = leader === undefined ? "it needs a leader; follow the other findings first" : WAIT;
  const problems: NodeProblem[] = [];
  for (const node of nodes) {
    const { datacenter: where, removal, diverged, catchUp, runtime, adversaryBoundMs } = node;
    const add = (verdict: Problem["verdict"], check: NodeProblem["check"], what: string, remedy: string): void =>
      void problems.push({ verdict, check, where, what, remedy });
    if (node.isDirectoryLost) {
      const what = "its data directory was deleted, moved or replaced; it has stopped serving";
      add("bad", "disks", what, lostDirectoryAdvice(nodes, clusterFlag));
      continue;
    }
    if (removal !== null) {
      const remedy = `stop it and keep its data, or restart it with the whole topology and run: kvorum datacenter add NAME${clusterFlag}`;
      add("warning", "members", describeRemoval(removal), remedy);
      continue;
    }
    if (diverged !== null && isStoppedByHistory(node)) {
      const what = `has stopped serving history ${diverged.own}, because it met history ${diverged.others}`;
      add("bad", "lag", what, "keep its data, which may exist nowhere else");
    } else if (diverged !== null) {
      const what = `diverged at index ${diverged.index} (state digest ${diverged.own}, the others have ${diverged.others}); it has stopped serving`;
      const replaced = nodes.filter((other) => other.diverged !== null).map(({ datacenter }) => datacenter);
      add("bad", "lag", what, replaceDiskAdvice(replaced, nodes));
    } else if (lostEpoch?.waiting.includes(where)) {
      add("bad", "lag", "waits for a later epoch, of which no member that responds has an entry", lostEpoch.remedy);
    } else if (
      (node.isRecovering || node.whyUnreadable) &&
      leader !== undefined &&
      !membersOf(leader.configuration).includes(node.datacenter)
    ) {
      add(
        "bad",
        "lag",
        "waits for data, but is not a member",
        `kvorum datacenter add ${node.datacenter}${clusterFlag}, or stop it and remove it from the cluster file`,
      );
    } else if (node.isRecovering) {
      add("bad", "lag", "may have lost data, and does not vote while it is catching up", wait);
    } else if (node.whyUnreadable && catchUp === null) {
      add("bad", "lag", `refuses reads: ${node.whyUnreadable}`, wait);
    }
    if (catchUp !== null && diverged === null) {
      add("bad", "lag", `catching up: ${formatCatchUp(catchUp)}`, WAIT);
    }
    for (const name of node.duplicateCallers ?? []) {
      add(
        "warning",
        "members",
        `refuses a second host that calls as ${name}`,
        "stop the clone or the former host, and keep its data: it may have acknowledged writes while it reached no member",
      );
    }
    if (node.epoch < epoch) {
      add("warning", "lag", `still in epoch ${node.epoch}`, "check its links to the leader");
    }
    for (const [what, remedy] of diskProblemsOf(node)) {
      add("bad", "disks", what, remedy);
    }
    if (runtime?.pausesTimers === true) {
      const remedy = "to resume them, stop the cluster and start it without --pause-timers or KVORUM_PAUSE_TIMERS";
      add("warning", "settings", "timers are paused: no key expires, and no queue message is delivered", remedy);
    }
    if (adversaryBoundMs !== null) {
      add("warning", "faults", describeAdversary(adversaryBoundMs), `kvorum adversary off${clusterFlag}`);
    }
  }
  return problems;
}

function diskProblemsOf({
  isDiskFull,
  runtime,
}: ClusterNodeStatus): readonly (readonly [what: string, remedy: string])[] {
  const problems: [string, string][] = [];
  if (isDiskFull) {
    problems.push(["its disk is full", "delete data, enlarge the disk or remove other files; writes then resume"]);
  }
  if (runtime?.isCheckpointFailing === true) {
    problems.push(["no space for a checkpoint, so the log is not compacted", "delete data or enlarge the disk"]);
  }
  if ((runtime?.stateRepairs ?? 0) > 0) {
    problems.push([
      "its state was corrupt, and was repaired",
      "check its disk and memory; a restart clears this finding",
    ]);
  }
  return problems;
}

/** The nodes that have joined or promised an epoch whose voters then lost their disks or hosts, and how to release them. */
function findLostEpoch(
  nodes: readonly ClusterNodeStatus[],
  leader: ClusterNodeStatus,
): { readonly waiting: readonly string[]; readonly remedy: string } | null {
  const later = nodes.filter(({ epoch, runtime }) => Math.max(epoch, runtime?.promisedEpoch ?? 0) > leader.epoch);
  const mayHaveEntry = ({ role, lineage, lastIndex }: ClusterNodeStatus): boolean =>
    role !== "learner" || lineage.some(({ epoch, startIndex }) => epoch > leader.epoch && startIndex <= lastIndex);
  if (later.some(mayHaveEntry)) {
    return null;
  }
  const waiting = later.map(({ datacenter }) => datacenter);
  const silent = membersOf(leader.configuration).filter((name) => !nodes.some((it) => it.datacenter === name));
  const condition =
    silent.length === 0
      ? ""
      : `first bring back ${silent.join(", ")}, which may have its writes. Only if they are lost: `;
  return { waiting, remedy: `${condition}${replaceDiskAdvice(waiting, nodes)}` };
}

/** Merges identical problems into one, whose `where` lists their places. */
export function mergeProblems(problems: readonly Problem[]): readonly Problem[] {
  return [...Map.groupBy(problems, ({ what }) => what).values()].flatMap((same) =>
    same.slice(0, 1).map((first) => ({ ...first, where: [...new Set(same.map(({ where }) => where))].join(", ") })),
  );
}

export function describeAdversary(boundMs: number): string {
  return `the adversary is on: eventual reads miss what was committed in the last ${boundMs} ms`;
}

function formatCatchUp(catchUp: NonNullable<ClusterNodeStatus["catchUp"]>): string {
  switch (catchUp.kind) {
    case "log":
      return `${catchUp.behindEntries} entries behind`;
    case "snapshot": {
      // The total is an estimate: the source's state continues changing while it is counted.
      const share = catchUp.rowsTotal === 0 ? 1 : Math.min(1, catchUp.rows / catchUp.rowsTotal);
      return `snapshot ${Math.floor(share * 100)} %`;
    }
  }
}
