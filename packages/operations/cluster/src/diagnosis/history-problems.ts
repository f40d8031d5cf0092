// What `status` and `doctor` say about histories: several of them, a provisional cluster, and nodes that have lost their data.

import { formatBytes } from "@kvorum/base";
import { isSameHistory } from "@kvorum/kv";
import { membersOf } from "@kvorum/raft";
import type { HistorySummary } from "@kvorum/replica";
import { caughtUpIndexOf } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { groupByHistory, isStoppedByHistory } from "../operator/histories.ts";
import { findCopyProblem } from "./copy-problems.ts";
import { replaceDiskAdvice } from "./replace-disk.ts";
import type { ClusterProblem, CommandContext } from "./situation.ts";

/** The last commit and the size are those of its most advanced node; null if that does not report them. */
export interface SeenHistory {
  readonly id: string;
  /** The nodes of the cluster file that have it. */
  readonly datacenters: readonly string[];
  /** The names under which those nodes have heard from it. */
  readonly heardAs: readonly string[];
  readonly lastIndex: number | null;
  /** Also null if nothing was written. */
  readonly lastCommitAt: string | null;
  readonly sizeBytes: number | null;
  readonly isStopped: boolean;
}

export function seenHistories(nodes: readonly ClusterNodeStatus[]): readonly SeenHistory[] {
  const groups = groupByHistory(nodes);
  const heard = nodes.flatMap(({ history }) => history?.others ?? []);
  const ids = [...groups, ...heard]
    .map(({ id }) => id)
    .filter((id, i, all) => all.findIndex((it) => isSameHistory(it, id)) === i);
  return ids.map((id) => {
    const own = groups.find((group) => group.id === id)?.nodes ?? [];
    const callers = heard.filter((other) => isSameHistory(other.id, id));
    const summaries: readonly HistorySummary[] = [...own.flatMap(({ history }) => history ?? []), ...callers];
    const [newest] = summaries.filter(({ lastIndex }) => lastIndex > 0).toSorted((a, b) => b.lastIndex - a.lastIndex);
    return {
      id,
      datacenters: namesOf(own),
      heardAs: [...new Set(namesOf(callers))].sort(),
      lastIndex: newest?.lastIndex ?? null,
      lastCommitAt: newest?.lastCommitAtMs ? new Date(newest.lastCommitAtMs).toISOString() : null,
      sizeBytes: newest?.sizeBytes ?? null,
      isStopped: own.some(isStoppedByHistory),
    };
  });
}

export function describeHistory({ id, datacenters, heardAs, lastIndex, lastCommitAt, sizeBytes }: SeenHistory): string {
  const where =
    datacenters.length > 0 ? `at ${datacenters.join(", ")}` : `at hosts that call themselves ${heardAs.join(", ")}`;
  const commit = lastCommitAt === null ? "no writes" : `last commit ${lastCommitAt} at index ${lastIndex}`;
  return `history ${id} ${where} (${sizeBytes === null ? "last commit and size unknown" : `${commit}, ${formatBytes(sizeBytes)}`})`;
}

export function historyProblems(
  nodes: readonly ClusterNodeStatus[],
  context: CommandContext,
): readonly ClusterProblem[] {
  const running = nodes.filter((node) => !isStoppedByHistory(node));
  const isAmbiguous = groupByHistory(running).length > 1;
  return [
    severalHistories(nodes, context),
    ...(isAmbiguous ? [] : [findCopyProblem(nodes, context), provisional(running), emptyNodes(running, context)]),
  ].filter((problem) => problem !== null);
}

function severalHistories(nodes: readonly ClusterNodeStatus[], { clusterFlag }: CommandContext): ClusterProblem | null {
  const histories = seenHistories(nodes);
  if (histories.length <= 1) {
    return null;
  }
  const listed = `different histories ignore each other: ${histories.map(describeHistory).join("; ")}`;
  const stopped = nodes
    .filter(isStoppedByHistory)
    .toSorted((a, b) => b.term - a.term || caughtUpIndexOf(b) - caughtUpIndexOf(a));
  const [newest] = stopped;
  // Release 0.3.0 also stops a node that has the only good copy, and reports no history.
  if (newest?.history) {
    const names = namesOf(stopped).sort();
    return {
      verdict: "bad",
      detail: `${listed}. ${names.join(", ")} started a new cluster on empty disks, and stopped serving when it met the existing one`,
      remedy:
        `the new cluster's writes exist nowhere else, so save them first: kvorum backup new-cluster.backup --datacenter ${newest.datacenter}${clusterFlag}\n` +
        `after that backup: ${replaceDiskAdvice(names, nodes)}`,
    };
  }
  return histories.filter(({ datacenters }) => datacenters.length > 0).length > 1
    ? {
        verdict: "bad",
        detail: listed,
        remedy:
          "kvorum cannot know which one you want, and each may have writes that the other lacks: correct the addresses in the cluster file, " +
          "or stop the nodes of the history that you do not want, and keep their data. " +
          "After a restore, every node needs its directory from the same run of kvorum restore",
      }
    : {
        verdict: "warning",
        detail: listed,
        remedy:
          "if those hosts are a restore drill or were replaced, stop them or correct their peer lists; this finding then clears within 30 s",
      };
}

/** One node that has heard from a member is enough, since it tells the others. */
function provisional(nodes: readonly ClusterNodeStatus[]): ClusterProblem | null {
  const [first = [], ...others] = nodes.flatMap(({ history }) => (history === null ? [] : [history.unconfirmed]));
  const unconfirmed = first.filter((member) => others.every((list) => list.includes(member)));
  return unconfirmed.length === 0
    ? null
    : {
        verdict: "warning",
        detail: `the cluster is provisional: it was created without hearing from ${unconfirmed.join(", ")}, and stops if it finds an existing cluster there`,
        remedy: "start those datacenters, or restore the links to them, before you rely on this cluster",
      };
}

function emptyNodes(nodes: readonly ClusterNodeStatus[], { clusterFlag }: CommandContext): ClusterProblem | null {
  const holders = namesOf(nodes.filter(({ lastIndex }) => lastIndex > 0));
  const empty = nodes.filter(({ history, lastIndex }) => (history === null || holders.length === 0) && lastIndex === 0);
  const [noData, restore] =
    holders.length > 0
      ? ["", ""]
      : [
          "; no node that responds has data",
          "; if every disk with data is lost, only kvorum restore of a backup or an archive brings it back",
        ];
  // An empty node asks only the peers in its settings.
  const unaware = empty.filter(({ configuration }) => !membersOf(configuration).some((it) => holders.includes(it)));
  const restart =
    holders.length > 0 && unaware.length > 0 ? `restart ${namesOf(unaware).join(", ")} with the whole topology; ` : "";
  return empty.length === 0
    ? null
    : {
        verdict: "bad",
        detail: `${namesOf(empty).join(", ")}: empty, and waiting for a peer that has data${noData}`,
        remedy: `${restart}check the links to the other datacenters, and announce a new address with kvorum datacenter add NAME${clusterFlag}; only the first start of a new cluster needs KVORUM_BOOTSTRAP=true, the default${restore}`,
      };
}

function namesOf(nodes: readonly { readonly datacenter: string }[]): string[] {
  return nodes.map(({ datacenter }) => datacenter);
}
