// Computes a forced failover's lost-write certificate from the old voters' logs, immediately or once they are back.
// Anything that the logs cannot establish is marked as an estimate.
import { createEpoch, createLogIndex, createWallMs, type DatacenterId, KvorumError } from "@kvorum/base";
import type { WrittenKey } from "@kvorum/kv";
import type { EpochTailBatch, Fork } from "@kvorum/protocol";
import { decodeEntry } from "@kvorum/raft";
import {
  estimateLostWrites,
  findLeader,
  type LostWrites,
  lostWrites,
  type VoterLog,
  votersNamedAfter,
} from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { readCommitsBeforeFork } from "./commits-before-fork.ts";
import { readKeysAtFork } from "./keys-at-fork.ts";
import type { FailoverOperator, VoterLogs } from "./operator.ts";

interface CertificateInput extends Fork {
  /** Its status before it began the epoch. */
  readonly claimant: ClusterNodeStatus;
  /** At the fork. */
  readonly voters: readonly DatacenterId[];
  readonly wereVotersChanging: boolean;
  /** The voters whose logs lack entries that they had acknowledged. */
  readonly rolledBack: readonly DatacenterId[];
  /** By the wall clock. */
  readonly endedAtMs: number;
}

/** @returns also the voters whose logs were looked for */
export async function certify(
  operator: FailoverOperator,
  { claimant, endedAtMs, rolledBack, ...ended }: CertificateInput,
): Promise<{ readonly lost: LostWrites; readonly voters: readonly DatacenterId[] }> {
  const { epoch, forkIndex } = ended;
  await using found = await openAllLogs(operator, ended.voters, { epoch, forkIndex }, claimant.history?.id);
  const { voters } = found;
  const logs = found.logs.filter(({ datacenter }) => !rolledBack.includes(datacenter));
  if (logs.length === 0) {
    const silentMs = claimant.silenceMs ?? claimant.backlogAgeMs;
    return {
      voters,
      lost: estimateLostWrites({ forkIndex, knownCommitIndex: createLogIndex(claimant.commitIndex), silentMs }),
    };
  }
  const facts = { ...ended, voters, logs, endedAtMs: createWallMs(endedAtMs) };
  return { voters, lost: await replay(operator, facts, claimant.datacenter) };
}

/**
 * The certificate of an earlier epoch. It has no age, since the end time is not recorded.
 * @param ended.epoch undefined: the previous epoch
 * @throws KvorumError invalid_argument — no such epoch has ended; no_leader — the surviving lineage is unknown
 */
export async function certifyLater(
  operator: FailoverOperator,
  ended: { readonly epoch: number | undefined; readonly voters: readonly DatacenterId[] },
): Promise<Fork & { readonly lost: LostWrites }> {
  const leader = findLeader(await operator.statuses());
  if (leader === undefined) {
    throw new KvorumError("no_leader", "there is no leader, so the surviving writes cannot be determined");
  }
  const fork = mustFindFork(leader, ended.epoch);
  await using found = await openAllLogs(operator, ended.voters, fork);
  const { logs, voters, withoutBranch, refusal } = found;
  if (logs.length === 0 && refusal !== undefined) {
    throw refusal;
  }
  const lost = await replay(operator, { ...fork, voters, logs, endedAtMs: createWallMs(0) }, leader.datacenter);
  if (lost.commits === null && 2 * (logs.length + withoutBranch.length) > voters.length) {
    const reason = `no entries after the fork were found on ${withoutBranch.join(", ")}: nothing was lost, unless a disk there was replaced`;
    return { ...fork, lost: { ...lost, commits: 0, bytes: 0, reason } };
  }
  return { ...fork, lost: { ...lost, oldestAgeMs: null } };
}

/** The log of a voter that has sent its entries after the fork. */
export function voterLogFromTail(
  datacenter: DatacenterId,
  batches: readonly EpochTailBatch[],
  { forkIndex }: Fork,
): VoterLog {
  const entries = batches.flatMap(({ frames }) => frames.map(decodeEntry));
  const firstIndex = entries[0]?.index ?? createLogIndex(forkIndex + 1);
  return {
    datacenter,
    commitIndex: createLogIndex(batches[0]?.commitIndex ?? 0),
    log: {
      firstIndex,
      lastIndex: entries.at(-1)?.index ?? forkIndex,
      termAt: (index) => entries[index - firstIndex]?.term,
      slice: (from, to) => entries.slice(from - firstIndex, to - firstIndex + 1),
    },
  };
}

/** Follows changes of the voters after the fork. */
async function openAllLogs(
  operator: FailoverOperator,
  voters: readonly DatacenterId[],
  fork: Fork,
  history?: string,
): Promise<VoterLogs & { readonly voters: readonly DatacenterId[] }> {
  const found = await operator.openVoterLogs(voters, fork, history);
  const all = [...new Set([...voters, ...votersNamedAfter(found.logs, fork.forkIndex)])];
  if (all.length <= voters.length) {
    return { ...found, voters };
  }
  await found[Symbol.asyncDispose]();
  return await openAllLogs(operator, all, fork, history);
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
async function replay(
  operator: FailoverOperator,
  known: Omit<Parameters<typeof lostWrites>[0], "commitsBeforeFork">,
  survivor: DatacenterId,
): Promise<LostWrites> {
  const commitsBeforeFork = await readCommitsBeforeFork((from) => operator.readLog(survivor, from), known.forkIndex);
  const facts = { ...known, commitsBeforeFork };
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
  const keyAtFork = await readKeysAtFork(
    { submit: (operation) => operator.submit(survivor, operation) },
    checked,
    facts,
  );
  return lostWrites({ ...facts, keyAtFork });
}
