// The datacenters whose promises a claim of the next epoch needs. epoch-claim.ts has the safety argument. The operator's tools use the
// same rule to predict whether a forced failover can succeed.
import type { DatacenterId, Region } from "@kvorum/base";
import type { Member } from "@kvorum/raft";
import { UNKNOWN_REGION } from "../cluster/placement.ts";
import { majorityOfRegions } from "./region-lease.ts";

export interface ClaimTerms {
  readonly self: Member;
  /** Every member of the cluster. */
  readonly members: readonly Member[];
  readonly isPrimaryDown: boolean;
  /** With `isPrimaryDown`: most regions are down, so the epoch may begin without a lease. It serves once they are removed or return. */
  readonly isMajorityDown?: boolean | undefined;
  /** The cluster's isLeaseNeeded: without a lease, the claimant cannot know whether the old primary still serves. */
  readonly isLeaseNeeded: boolean;
}

/** The datacenters that have answered. */
export type Answered = Pick<ReadonlySet<DatacenterId>, "has">;

/** Whether a claim succeeds if exactly these datacenters promise. */
export function canClaimSucceed(terms: ClaimTerms, answered: Answered): boolean {
  return findClaimObstacle(terms) === null && findMissingPromises(terms, answered).length === 0;
}

/** Why a claim is refused even if every datacenter answers; null if it is not. */
export function findClaimObstacle({ self, members, isPrimaryDown, isLeaseNeeded }: ClaimTerms): string | null {
  if (!members.some(({ datacenter }) => datacenter === self.datacenter)) {
    return `${self.datacenter} is not a member of the cluster`;
  }
  if (isPrimaryDown) {
    return null;
  }
  const unknown = members.filter(({ region }) => region === UNKNOWN_REGION).map(({ datacenter }) => datacenter);
  if (unknown.length > 0) {
    return (
      `the settings of ${self.datacenter} lack the members ${unknown.join(", ")}, which may have granted a lease: ` +
      "restart it with the whole topology, or pass --primary-down if the old primary region is certainly down"
    );
  }
  return isLeaseNeeded
    ? null
    : "no region lease is in use (it takes three regions), so the old primary region may still be serving: " +
        "pass --primary-down if it is certainly down";
}

/** The required datacenters that have not answered; empty once there are enough. */
export function findMissingPromises(terms: ClaimTerms, answered: Answered): readonly DatacenterId[] {
  return terms.isPrimaryDown ? missingWithPrimaryDown(terms, answered) : missingOfRegions(terms, answered);
}

/** Those of the region that have not answered; empty if a majority of it has. */
export function findMissingOfMajority(
  members: readonly Member[],
  region: Region,
  answered: Answered,
): readonly DatacenterId[] {
  const all = members.filter((member) => member.region === region).map(({ datacenter }) => datacenter);
  const missing = all.filter((datacenter) => !answered.has(datacenter));
  return 2 * missing.length < all.length ? [] : missing;
}

/** Requires every datacenter of the claimant's region and of enough others for a majority, picking those with the fewest missing. */
function missingOfRegions({ members, self }: ClaimTerms, answered: Answered): readonly DatacenterId[] {
  const missingBy = new Map<string, DatacenterId[]>();
  for (const { region, datacenter } of members) {
    const missing = missingBy.get(region) ?? [];
    missingBy.set(region, answered.has(datacenter) ? missing : [...missing, datacenter]);
  }
  const own = missingBy.get(self.region) ?? [];
  missingBy.delete(self.region);
  const others = [...missingBy.values()].sort((a, b) => a.length - b.length);
  return [...own, ...others.slice(0, majorityOfRegions(members) - 1).flat()];
}

/** Requires the claimant, a majority of its region, and the regions for a lease. */
function missingWithPrimaryDown(terms: ClaimTerms, answered: Answered): readonly DatacenterId[] {
  const { members, self, isLeaseNeeded, isMajorityDown } = terms;
  const ofRegion = answered.has(self.datacenter)
    ? findMissingOfMajority(members, self.region, answered)
    : [self.datacenter];
  const heard = new Set(members.filter(({ datacenter }) => answered.has(datacenter)).map(({ region }) => region));
  return ofRegion.length > 0 || !isLeaseNeeded || isMajorityDown || heard.size >= majorityOfRegions(members)
    ? ofRegion
    : members.filter(({ region }) => !heard.has(region)).map(({ datacenter }) => datacenter);
}
