// Reads the voters' logs after an epoch's fork: from a local data directory that is not in use, else from the node.
import { createLogIndex, type DatacenterId } from "@kvorum/base";
import { type VoterLogs, voterLogFromTail } from "@kvorum/cluster";
import type { Fork } from "@kvorum/protocol";
import type { VoterLog } from "@kvorum/replica";
import type { OfflineLog } from "@kvorum/storage";
import { ClusterConnections } from "../live/cluster-connections.ts";
import type { ClusterRecord } from "../live/cluster-record.ts";

/** Logs that cannot be read are left out. @param history if given, so are disks that were replaced by those of another history */
export async function openVoterLogs(
  record: ClusterRecord,
  voters: readonly DatacenterId[],
  fork: Fork,
  history?: string,
): Promise<VoterLogs> {
  await using opened = new AsyncDisposableStack();
  const logs: VoterLog[] = [];
  const withoutBranch: DatacenterId[] = [];
  // A former voter may have been removed from the cluster since.
  for (const { datacenter } of record.datacenters.filter((node) => voters.includes(node.datacenter))) {
    const log = opened.use(await findOfflineLog(record, datacenter, history));
    // A disk that was offline during an earlier failover has another lineage.
    if (log?.lineage.epoch === fork.epoch) {
      logs.push(voterLogOf(datacenter, log));
    }
  }
  const unread = voters.filter((voter) => !logs.some(({ datacenter }) => datacenter === voter));
  using connections = new ClusterConnections(record);
  const answers = await connections.askAll(async (admin, datacenter) => {
    if (!unread.includes(datacenter)) {
      return;
    }
    // Probe with a status call first, so that an unresponsive node does not cost the longer log timeout.
    const { epoch } = await connections.statusOf(datacenter);
    const batches = await Array.fromAsync(admin.readEpochTail(fork));
    if (batches.length > 0) {
      logs.push(voterLogFromTail(datacenter, batches, fork));
    } else if (epoch > fork.epoch) {
      withoutBranch.push(datacenter);
    }
  });
  const [refusal] = answers.flatMap((answer) => answer.refusal ?? []);
  const kept = opened.move();
  return { logs, withoutBranch: withoutBranch.sort(), refusal, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Null if the log is not on this machine, another process has it open, or it may be incomplete. */
async function findOfflineLog(
  record: ClusterRecord,
  datacenter: DatacenterId,
  history: string | undefined,
): Promise<OfflineLog | null> {
  const directory = record.site.dataDirectoryOf(record, datacenter);
  if (directory === null) {
    return null;
  }
  // Loaded on demand: other commands do not need the storage engine.
  const { tryOpenLog } = await import("./try-open-log.ts");
  return await tryOpenLog(directory, history);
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
