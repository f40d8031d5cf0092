// Forced failover from a lost primary region. The target's most advanced datacenter claims the next epoch, after the
// old region's lease expires. Acknowledged but unshipped writes are lost, and listed in the certificate.
import { setTimeout as delay } from "node:timers/promises";
import { KvorumError, type Region } from "@kvorum/base";
import type { NodeStatus } from "@kvorum/protocol";
import type { Failover } from "../cluster.ts";
import { claimCandidates } from "../faults/claim-candidates.ts";
import {
  CUT_OFF_MS,
  POLL_INTERVAL_MS,
  PROBE_INTERVAL_MS,
  PROBE_TIMEOUT_MS,
  REGION_LEASE_MS_DEFAULT,
} from "../limits.ts";
import { ClusterConnections } from "../live/cluster-connections.ts";
import { type DatacenterRecord, mustFindDatacenter } from "../live/cluster-record.ts";
import { findNewest } from "../steps/find-leader.ts";
import { certify } from "./certificate.ts";
import type { FailoverRun } from "./failover-run.ts";
import { recordPrimaryRegion } from "./record-primary-region.ts";
import { submitAt } from "./submit-at.ts";

/**
 * Returns when the target region leads a new epoch and has acknowledged a write in it.
 * @throws KvorumError expectation_failed — the primary region is serving and the target can reach it, so force is
 * unnecessary
 * @throws KvorumError unreachable — no datacenter of the target region responds
 * @throws KvorumError epoch_refused — datacenters that must promise did not
 */
export async function forceFailover(
  { record, toRegion, signal, onProgress }: FailoverRun,
  { isPrimaryDown }: { readonly isPrimaryDown: boolean },
): Promise<Failover> {
  const endedAtMs = Date.now();
  using connections = new ClusterConnections(record);
  const statuses = await statusesOfLostPrimary(connections, { record, toRegion, signal });
  const candidates = claimCandidates(statuses, toRegion);
  const [claimant] = candidates;
  if (claimant === undefined) {
    throw new KvorumError("unreachable", `no reachable datacenter of ${toRegion} can become the leader`);
  }
  const claimedAtMs = performance.now();
  onProgress(`${claimant.datacenter} claims the next epoch`);
  const leaseMs = claimant.runtime?.regionLeaseMs ?? record.settings.regionLeaseMs ?? REGION_LEASE_MS_DEFAULT;
  const voters = candidates.map(({ datacenter }) => datacenter);
  const { epoch, index: forkIndex } = await withCountdown(
    connections.of(claimant.datacenter).beginEpoch({ voters, isPrimaryDown }),
    (elapsedMs) => onProgress(describeWait(isPrimaryDown ? 0 : leaseMs - elapsedMs)),
  );
  const hasWritten = await writeOnce(mustFindDatacenter(record, claimant.datacenter), signal);
  const pauseMs = hasWritten ? performance.now() - claimedAtMs : null;
  onProgress("reading the disks of the old voters");
  const before = findNewest(statuses) ?? claimant;
  const lost = await certify({ record, before: claimant, voters: before.configuration.voters, forkIndex, endedAtMs });
  const after = findNewest(await connections.mustGetStatuses()) ?? claimant;
  await recordPrimaryRegion(record, toRegion, after.configuration);
  return {
    fromRegion: before.primaryRegion,
    toRegion,
    forced: true,
    epoch,
    pauseMs,
    silenceMs: silenceOf(before.primaryRegion, statuses),
    lost,
    ended: { epoch: claimant.epoch, voters: before.configuration.voters },
  };
}

/** Returns when an empty write is acknowledged; false: the operator's token may not write. @throws KvorumError as a commit does */
async function writeOnce(node: DatacenterRecord, signal: AbortSignal): Promise<boolean> {
  using submitter = submitAt(node);
  const giveUpAtMs = performance.now() + PROBE_TIMEOUT_MS;
  const write = { commitId: null, checks: [], mutations: [] };
  for (;;) {
    const outcome = await submitter.submit({ kind: "commit", write, timeoutMs: PROBE_TIMEOUT_MS });
    if (outcome.kind !== "failed" || outcome.code === "permission_denied") {
      return outcome.kind !== "failed";
    }
    if (performance.now() > giveUpAtMs) {
      throw new KvorumError(outcome.code, `${node.datacenter} began the epoch but rejects writes: ${outcome.message}`);
    }
    await delay(PROBE_INTERVAL_MS, undefined, { signal });
  }
}

/** How long no other region has heard from this one; null if none ever did. */
function silenceOf(region: Region, statuses: readonly NodeStatus[]): number | null {
  const heard = statuses.filter((status) => status.region !== region).flatMap(({ silenceMs }) => silenceMs ?? []);
  return heard.length === 0 ? null : Math.min(...heard);
}

/**
 * The nodes' statuses, once it is certain that the primary region is not serving or the target is partitioned from it.
 */
async function statusesOfLostPrimary(
  connections: ClusterConnections,
  { record, toRegion, signal }: Omit<FailoverRun, "onProgress">,
): Promise<readonly NodeStatus[]> {
  // A more recent partition is not detectable yet.
  const certainAtMs = performance.now() + CUT_OFF_MS + POLL_INTERVAL_MS;
  for (;;) {
    const askedAtMs = performance.now();
    const statuses = await connections.mustGetStatuses();
    const serving = statuses.find(isServing);
    // A leader on another host may be out of reach from here only.
    if ((serving === undefined && record.site.kind !== "hosts") || isCutOff(statuses, toRegion)) {
      return statuses;
    }
    if (askedAtMs > certainAtMs) {
      const leads =
        serving === undefined
          ? "the leader is not reachable from here"
          : `${serving.datacenter} leads in ${serving.region}`;
      throw new KvorumError(
        "expectation_failed",
        `${leads} and ${toRegion} can reach it: move the primary region without data loss with kvorum failover --to ${toRegion}`,
      );
    }
    await delay(POLL_INTERVAL_MS, undefined, { signal });
  }
}

function isServing({ role, lease }: NodeStatus): boolean {
  return role === "leader" && (lease === null || lease.held);
}

/** No node in the region has recently received the commit index. */
function isCutOff(statuses: readonly NodeStatus[], region: Region): boolean {
  return statuses
    .filter((status) => status.region === region)
    .every(({ freshnessAgeMs }) => freshnessAgeMs === null || freshnessAgeMs > CUT_OFF_MS);
}

const SECOND_MS = 1_000;

/** Calls back at once and every second while `work` continues. */
async function withCountdown<T>(work: Promise<T>, onTick: (elapsedMs: number) => void): Promise<T> {
  const startedAtMs = performance.now();
  const timer = setInterval(() => onTick(performance.now() - startedAtMs), SECOND_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}

function describeWait(leaseLeftMs: number): string {
  return leaseLeftMs > 0
    ? `waiting for the region lease to expire: ${Math.ceil(leaseLeftMs / SECOND_MS)} s at most`
    : "waiting for the other datacenters' promises and missing log entries";
}
