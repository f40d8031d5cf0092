// Computes a forced failover's lost-write certificate from the old voters' logs, immediately or once they are back.
// Anything that the logs cannot establish is marked as an estimate.
import { createEpoch, createLogIndex, createWallMs, type DatacenterId, KvorumError, type LogIndex } from "@kvorum/base";
import type { WrittenKey } from "@kvorum/kv";
import type { Fork } from "@kvorum/protocol";
import { estimateLostWrites, type LostWrites, lostWrites } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { ClusterConnections } from "../live/cluster-connections.ts";
import { type ClusterRecord, type DatacenterRecord, mustFindDatacenter } from "../live/cluster-record.ts";
import { findLeader } from "../steps/find-leader.ts";
import { readKeysAtFork } from "./keys-at-fork.ts";
import { submitAt } from "./submit-at.ts";
import { openVoterLogs } from "./voter-logs.ts";

export interface CertificateInput {
  readonly record: ClusterRecord;
  /** The claimant before it began the epoch. */
  readonly before: ClusterNodeStatus;
  /** Of the epoch that ended. */
  readonly voters: readonly DatacenterId[];
  readonly forkIndex: LogIndex;
  /** By the wall clock. */
  readonly endedAtMs: number;
}

export async function certify({ record, before, voters, forkIndex, endedAtMs }: CertificateInput): Promise<LostWrites> {
  const fork = { epoch: createEpoch(before.epoch), forkIndex };
  await using found = await openVoterLogs(record, voters, fork);
  if (found.logs.length === 0) {
    return estimateLostWrites({
      forkIndex,
      knownCommitIndex: createLogIndex(before.commitIndex),
      silentMs: before.silenceMs ?? before.freshnessAgeMs ?? 0,
    });
  }
  const facts = { ...fork, voters, logs: found.logs, endedAtMs: createWallMs(endedAtMs) };
  return await replay(facts, mustFindDatacenter(record, before.datacenter));
}

/**
 * The certificate of an earlier epoch. It has no age, since the end time is not recorded.
 * @param ended.epoch undefined: the previous epoch
 * @throws KvorumError invalid_argument — no such epoch has ended; no_leader — the surviving lineage is unknown
 */
export async function certifyLater(
  record: ClusterRecord,
  { epoch, voters }: { readonly epoch: number | undefined; readonly voters: readonly DatacenterId[] },
): Promise<Fork & { readonly lost: LostWrites }> {
  using connections = new ClusterConnections(record);
  const leader = findLeader(await connections.mustGetStatuses());
  if (leader === undefined) {
    throw new KvorumError("no_leader", "there is no leader, so the surviving writes cannot be determined");
  }
  const fork = mustFindFork(leader, epoch);
  await using found = await openVoterLogs(record, voters, fork);
  const { logs, emptyHanded, refusal } = found;
  if (logs.length === 0 && refusal !== undefined) {
    throw refusal;
  }
  const lost = await replay(
    { ...fork, voters, logs, endedAtMs: createWallMs(0) },
    mustFindDatacenter(record, leader.datacenter),
  );
  if (lost.commits === null && 2 * (logs.length + emptyHanded.length) > voters.length) {
    const reason = `no entries after the fork were found on ${emptyHanded.join(", ")}: nothing was lost, unless a disk there was replaced`;
    return { ...fork, lost: { ...lost, commits: 0, bytes: 0, reason } };
  }
  return { ...fork, lost: { ...lost, oldestAgeMs: null } };
}

function mustFindFork({ lineage }: ClusterNodeStatus, wanted: number | undefined): Fork {
  const ended = lineage.slice(0, -1).map((step) => step.epoch);
  const epoch = wanted ?? ended.at(-1);
  const next = epoch !== undefined && ended.includes(epoch) ? lineage[ended.indexOf(epoch) + 1] : undefined;
  if (epoch === undefined || next === undefined) {
    throw new KvorumError(
      "invalid_argument",
      `a certificate requires an epoch that has ended; ended epochs: ${ended.join(", ") || "none"}`,
    );
  }
  return { epoch: createEpoch(epoch), forkIndex: createLogIndex(next.startIndex - 1) };
}

/** Twice where commits had checks: the first time finds the keys that `survivor` is asked about. */
async function replay(facts: Parameters<typeof lostWrites>[0], survivor: DatacenterRecord): Promise<LostWrites> {
  const checked: WrittenKey[] = [];
  const first = lostWrites({
    ...facts,
    keyAtFork: ({ database, key }) => {
      checked.push({ database, key: key.slice() });
      return undefined;
    },
  });
  if (checked.length === 0) {
    return first;
  }
  using submitter = submitAt(survivor);
  return lostWrites({ ...facts, keyAtFork: await readKeysAtFork(submitter, checked, facts) });
}
