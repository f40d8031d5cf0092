// The operator of a simulated cluster. It reaches every running node without delay, and the disks of the others.
import { type DatacenterId, KvorumError, LOG_INDEX_MAX, mustExist } from "@kvorum/base";
import { type ClusterClock, CUT_OFF_MS, type FailoverOperator, voterLogFromTail } from "@kvorum/cluster/portable";
import type { EpochTailBatch, Fork } from "@kvorum/protocol";
import { readEpochTail, type VoterLog } from "@kvorum/replica";
import type { DiskContents } from "@kvorum/storage";
import type { SimDatacenter } from "./sim-datacenter.ts";

export function createOperator(
  clock: ClusterClock,
  datacenters: readonly SimDatacenter[],
  wallNowMs: () => number,
): FailoverOperator {
  const named = (datacenter: DatacenterId): SimDatacenter =>
    mustExist(
      datacenters.find(({ name }) => name === datacenter),
      `datacenter ${datacenter}`,
    );
  return {
    clock,
    wallNowMs,
    members: datacenters.map(({ name, region }) => ({ datacenter: name, region })),
    reachesAllRunning: true,
    statuses: async () => datacenters.flatMap(({ status }) => status ?? []),
    ask: (datacenter, request) => named(datacenter).control(request),
    submit: (datacenter, operation) =>
      named(datacenter)
        .submit(operation)
        .catch((error: unknown) => {
          const { code, message } = KvorumError.from(error);
          return { kind: "failed", code, message, leader: null };
        }),
    reachedFrom: async (datacenter) => {
      const peers = [...named(datacenter).addresses.keys()].filter((peer) => peer !== datacenter);
      const roundTrips = await Promise.all(
        peers.map((peer) => named(datacenter).measureLink(peer, { samples: 1, timeoutMs: CUT_OFF_MS })),
      );
      return peers.filter((_, i) => roundTrips[i]?.length === 1);
    },
    readLog: async (datacenter, fromIndex) => {
      const { replica } = named(datacenter);
      if (replica === null) {
        throw new KvorumError("unreachable", `read the log: ${datacenter} is not running`);
      }
      return replica.readLog(fromIndex);
    },
    openVoterLogs: async (voters, fork) => {
      const logs: VoterLog[] = [];
      for (const voter of voters) {
        const batches = await readTail(named(voter), fork);
        logs.push(...(batches.length === 0 ? [] : [voterLogFromTail(voter, batches, fork)]));
      }
      return { logs, withoutBranch: [], [Symbol.asyncDispose]: async () => undefined };
    },
  };
}

/** Empty if it cannot be read: the certificate is less exact then, and says so. */
async function readTail(datacenter: SimDatacenter, fork: Fork): Promise<readonly EpochTailBatch[]> {
  const read = ({ log, branches }: DiskContents): readonly EpochTailBatch[] => {
    const { commitIndex } = log.hardState;
    const status = datacenter.process?.replica?.status ?? { commitIndex, isRecovering: commitIndex === LOG_INDEX_MAX };
    return readEpochTail({ log, branches, status }, fork);
  };
  try {
    const contents = datacenter.readDisk();
    return contents === undefined ? await datacenter.withStores(read) : read(contents);
  } catch (error) {
    if (KvorumError.from(error).code === "data_corrupt") {
      return [];
    }
    throw error;
  }
}
