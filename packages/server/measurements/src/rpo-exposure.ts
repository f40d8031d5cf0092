// The writes that each other region would lose if the primary region failed now. It is combined from all voters'
// reports, since a region's source is one of the voters, but not always the leader.
import type { NodeStatus, RpoExposure } from "@kvorum/protocol";

/** The relevant fields of a node's status. */
export type ExposedStatus = Pick<NodeStatus, "epoch" | "role" | "commitIndex" | "rpoExposure">;

/**
 * Exposure per region known to any voter of the newest epoch. The voter that reports a region's highest position is its
 * source. Entries are counted from the highest commit index of any voter, since the source may itself be partitioned.
 */
export function rpoExposureOf(nodes: readonly ExposedStatus[]): readonly RpoExposure[] {
  const epoch = Math.max(...nodes.map((node) => node.epoch));
  const voters = nodes.filter((node) => node.epoch === epoch && node.role !== "learner");
  const commitIndex = Math.max(...voters.map((voter) => voter.commitIndex));
  const known = voters.flatMap((voter) =>
    voter.rpoExposure.map((exposure) => ({ exposure, durableIndex: voter.commitIndex - exposure.entries })),
  );
  const furthest = Map.groupBy(known, ({ exposure }) => exposure.region);
  return [...furthest.values()]
    .map((of) => of.reduce((best, one) => (isFurther(one, best) ? one : best)))
    .map(({ exposure, durableIndex }) => ({ ...exposure, entries: Math.max(0, commitIndex - durableIndex) }))
    .sort((a, b) => (a.region < b.region ? -1 : 1));
}

interface Known {
  readonly exposure: RpoExposure;
  readonly durableIndex: number;
}

/** Compares durable indexes. On a tie, the voter that knows of more commits wins, since it counts their bytes. */
function isFurther(one: Known, other: Known): boolean {
  return (
    one.durableIndex > other.durableIndex ||
    (one.durableIndex === other.durableIndex && one.exposure.entries > other.exposure.entries)
  );
}
