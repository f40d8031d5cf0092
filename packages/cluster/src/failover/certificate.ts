// The lost-write certificate of a forced failover, made from the data folders of the old voters where they are on this
// machine and nobody has them open; what no disk can tell is said to be an estimate.
import { createEpoch, createLogIndex, createWallMs, type DatacenterId, KvorumError, type LogIndex } from "@kvorum/base";
import type { WrittenKey } from "@kvorum/kv";
import { estimateLostWrites, type LostWrites, lostWrites, type VoterLog } from "@kvorum/replica";
import { openSubmitter } from "@kvorum/sdk";
import type { OfflineLog } from "@kvorum/storage";
import type { ClusterNodeStatus } from "../cluster.ts";
import { PROBE_TIMEOUT_MS } from "../limits.ts";
import { runningNodes } from "../live/ask-nodes.ts";
import { addressesOf, type ClusterRecord } from "../live/cluster-record.ts";
import { readKeysAtFork } from "./keys-at-fork.ts";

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

export async function certify(input: CertificateInput): Promise<LostWrites> {
  const { record, before, voters, forkIndex } = input;
  await using opened = new AsyncDisposableStack();
  const logs: VoterLog[] = [];
  for (const datacenter of voters) {
    const log = await findOfflineLog(record, datacenter);
    if (log !== null) {
      opened.use(log);
      // A disk that was away during an earlier failover is of another lineage.
      if (log.lineage.epoch === before.epoch) {
        logs.push(voterLogOf(datacenter, log));
      }
    }
  }
  if (logs.length === 0) {
    return estimateLostWrites({
      forkIndex,
      knownCommitIndex: createLogIndex(before.commitIndex),
      silentMs: before.freshnessAgeMs ?? 0,
    });
  }
  const facts = { epoch: createEpoch(before.epoch), forkIndex, voters, logs, endedAtMs: createWallMs(input.endedAtMs) };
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
  const addresses = addressesOf(await runningNodes(record));
  const submitter = opened.adopt(
    await openSubmitter(addresses, { timeoutMs: PROBE_TIMEOUT_MS, ...record.access }),
    (open) => open.close(),
  );
  return lostWrites({ ...facts, keyAtFork: await readKeysAtFork(submitter, checked, facts) });
}

/** Null when it is not on this machine, or somebody has it open. */
async function findOfflineLog(record: ClusterRecord, datacenter: DatacenterId): Promise<OfflineLog | null> {
  const folder = record.site.dataFolderOf(record, datacenter);
  if (folder === null) {
    return null;
  }
  // Here and not above: other commands need no storage engine.
  const { openLogOffline } = await import("@kvorum/storage");
  try {
    return await openLogOffline(folder);
  } catch (error) {
    // Its certificate is less exact then, and says so; the failover itself is done.
    return ignoreUnreadable(KvorumError.from(error));
  }
}

function ignoreUnreadable(error: KvorumError): null {
  if (["data_locked", "invalid_argument", "data_corrupt", "disk_failed"].includes(error.code)) {
    return null;
  }
  throw error;
}

function voterLogOf(datacenter: DatacenterId, offline: OfflineLog): VoterLog {
  const { hardState, base, lastIndex } = offline;
  return {
    datacenter,
    commitIndex: hardState.commitIndex,
    log: {
      firstIndex: createLogIndex(base.index + 1),
      lastIndex,
      termAt: (index) => offline.termAt(index),
      slice: (from, to, bytesMax) => offline.slice(from, to, bytesMax),
    },
  };
}
