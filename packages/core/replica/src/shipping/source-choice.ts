// A learner's sources, best first: its predecessors in the region's order, starting with the relay; then, over the WAN,
// the leader and the other voters; then any other datacenter, which may know of a missed epoch.
import type { DatacenterId } from "@kvorum/base";

export interface SourceCandidates {
  readonly self: DatacenterId;
  /** The learners of this region in relay order, including this one. */
  readonly siblings: readonly DatacenterId[];
  readonly voters: readonly DatacenterId[];
  readonly leader: DatacenterId | null;
  /** Every datacenter. */
  readonly members: readonly DatacenterId[];
}

/** A later sibling in the order is a source only as a last resort, since it may be pulling from this learner. */
export function sourcesByPreference(candidates: SourceCandidates): readonly DatacenterId[] {
  const { self, siblings, voters, leader, members } = candidates;
  const first = leader === null || !voters.includes(leader) ? voters : [leader, ...voters];
  return [...new Set([...relaysOf(self, siblings), ...first, ...members])].filter((datacenter) => datacenter !== self);
}

/** A learner's predecessors in its region's order. */
export function relaysOf(self: DatacenterId, siblings: readonly DatacenterId[]): readonly DatacenterId[] {
  return siblings.slice(0, Math.max(0, siblings.indexOf(self)));
}
