// A region of an emulated cluster takes over from a primary region that is gone.
import { KvorumError, type Region } from "@kvorum/base";
import type { LostWrites } from "@kvorum/replica";
import { claimCandidates } from "../faults/claim-candidates.ts";
import { certify } from "./certify.ts";
import type { ClusterTime } from "./cluster-time.ts";
import type { EmulatedDatacenter } from "./emulated-datacenter.ts";

/**
 * Returns when the most advanced datacenter of the region leads the next epoch.
 * @returns what was committed in the old epoch and is not in the new one
 */
export async function forceFailover(
  region: Region,
  datacenters: readonly EmulatedDatacenter[],
  { time, isPrimaryDown }: { readonly time: ClusterTime; readonly isPrimaryDown: boolean },
): Promise<LostWrites> {
  const endedAtMs = time.clock.wallNow();
  const statuses = datacenters.flatMap(({ status }) => (status === null ? [] : [status]));
  const [status, ...others] = claimCandidates(statuses, region);
  const claimant = datacenters.find(({ id }) => id === status?.datacenter);
  if (status === undefined || claimant === undefined) {
    throw new KvorumError("expectation_failed", `no datacenter of ${region} is up and could lead`);
  }
  const voters = [status, ...others].map(({ datacenter }) => datacenter);
  const { index: forkIndex } = await claimant.control({ kind: "begin_epoch", voters, isPrimaryDown });
  return await certify(datacenters, { datacenter: claimant, status, forkIndex, endedAtMs });
}
