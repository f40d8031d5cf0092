// Finds a cluster's quarantined branches. Each node keeps its own copy of the entries that a forced failover discarded.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { ClusterConnections, type ClusterRecord, runningNodes } from "@kvorum/launchers";
import type { BranchInfo } from "@kvorum/protocol";

export interface FoundBranch extends BranchInfo {
  /** The nodes that store it, longest copy first. The other fields describe that copy. */
  readonly datacenters: readonly DatacenterId[];
}

interface Copy {
  readonly datacenter: DatacenterId;
  readonly branch: BranchInfo;
}

/** From all responding nodes, in fork order. @throws KvorumError unreachable — nodes run, but none responds */
export async function findBranches(record: ClusterRecord): Promise<readonly FoundBranch[]> {
  using connections = new ClusterConnections({ ...record, datacenters: await runningNodes(record) });
  const answers = await connections.askAll((admin) => admin.listBranches());
  if (answers.length > 0 && !answers.some(({ answered }) => answered)) {
    throw new KvorumError("unreachable", `none of the ${answers.length} datacenters answers`);
  }
  return mergeCopies(
    answers.flatMap(({ datacenter, answer }) => (answer ?? []).map((branch) => ({ datacenter, branch }))),
  );
}

/** @throws KvorumError invalid_argument — no running node stores it */
export async function mustFindBranch(record: ClusterRecord, id: string): Promise<FoundBranch> {
  const branches = await findBranches(record);
  const found = branches.find((branch) => branch.id === id);
  if (found === undefined) {
    const known = branches.length === 0 ? "there is none" : `there are ${branches.map((other) => other.id).join(", ")}`;
    throw new KvorumError("invalid_argument", `no running datacenter has a branch ${JSON.stringify(id)}; ${known}`);
  }
  return found;
}

export function mergeCopies(copies: readonly Copy[]): readonly FoundBranch[] {
  return [...Map.groupBy(copies, ({ branch }) => branch.id).values()]
    .map((same) =>
      same.toSorted(({ branch: a }, { branch: b }) => b.lastIndex - a.lastIndex || a.firstIndex - b.firstIndex),
    )
    .flatMap((same) => {
      const [longest] = same;
      return longest === undefined
        ? []
        : [{ ...longest.branch, datacenters: same.map(({ datacenter }) => datacenter) }];
    })
    .sort((a, b) => a.epoch - b.epoch || a.forkIndex - b.forkIndex);
}
