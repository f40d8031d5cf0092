// Fills a datacenter's empty stores from a backup, as if it had installed a snapshot. Versionstamps, databases, queues, expiries and
// the deduplication table are preserved.
//
// The cluster continues in the next epoch, at a random index far past the backup. The original cluster and other restores of the
// backup may use that epoch too, but not those indexes: their versionstamps, bookmarks and nodes are rejected (lineage.ts,
// history-gate.ts).

import {
  compareBytes,
  createEpoch,
  createLogIndex,
  createTerm,
  createWallMs,
  type DatacenterId,
  joinParts,
  KvorumError,
  type LogIndex,
} from "@kvorum/base";
import { readAppliedState, readClusterState, type StateWriter, writeAppliedState, writeClusterState } from "@kvorum/kv";
import { type Configuration, encodeConfiguration, isVoter, type LogBase, type Member } from "@kvorum/raft";
import { CLUSTER_VERSION_MAX } from "../cluster/cluster-version.ts";
import { formatHistoryId, historyOf } from "../history/history-id.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { StateRow, StateStore } from "../ports/state-store.ts";

/** The identity and the members of a restored history, chosen once for all its datacenters. */
export interface Restore {
  readonly startIndex: LogIndex;
  readonly atMs: number;
  /** The history begins after this epoch too, so that its versionstamps sort after those of imported data. */
  readonly afterEpoch?: number;
  readonly configuration: Configuration & { readonly members: readonly Member[] };
}

interface RestoredNode {
  readonly restore: Restore;
  readonly datacenter: DatacenterId;
  /** The rows of the backup. */
  readonly chunks: AsyncIterable<readonly StateRow[]> | Iterable<readonly StateRow[]>;
}

/** @throws KvorumError data_corrupt — the rows are inconsistent; disk_full, disk_failed */
export async function restoreStores(
  { log, state }: { readonly log: LogStore; readonly state: StateStore },
  { restore, datacenter, chunks }: RestoredNode,
): Promise<void> {
  const install = await state.beginInstall();
  const meta: StateRow[] = [];
  for await (const rows of chunks) {
    install.put(rows);
    meta.push(...rows.filter(({ table }) => table === "meta"));
  }
  // The history begins inside the install, whose checkpoint then covers it. A later one would read and copy the whole state again.
  const base = beginHistory(
    {
      get: (table, key) => meta.find((row) => row.table === table && compareBytes(row.key, key) === 0)?.value,
      put: (table, key, value) => install.put([{ table, key, value: joinParts(value) }]),
    },
    restore,
  );
  await install.finish();
  await resetLog(log, base, { restore, datacenter });
}

/**
 * Begins the new history on the state that the stores hold, and drops the log. Only a replica without peers recovers from a crash in between.
 * Precondition: the state has applied the whole log.
 */
export async function restoreInPlace(
  { log, state }: { readonly log: LogStore; readonly state: StateStore },
  { restore, datacenter }: Omit<RestoredNode, "chunks">,
): Promise<void> {
  const base = state.transact((writer) => beginHistory(writer, restore));
  await state.checkpoint();
  await resetLog(log, base, { restore, datacenter });
}

async function resetLog(
  log: LogStore,
  base: LogBase,
  { restore, datacenter }: Omit<RestoredNode, "chunks">,
): Promise<void> {
  // A voter with a log has a term; a learner has none, and treats its log as committed.
  const term = isVoter(restore.configuration, datacenter) ? base.term : createTerm(0);
  await log.reset(base, {
    hardState: { term, vote: null, commitIndex: base.index },
    lineage: { epoch: base.epoch, promised: null, resetting: false },
  });
}

/** Uses only the table `meta`, and reads before it writes. */
function beginHistory(
  writer: Pick<StateWriter, "get" | "put">,
  { startIndex, atMs, configuration, afterEpoch = 0 }: Restore,
): LogBase {
  const applied = readAppliedState(writer);
  const cluster = readClusterState(writer);
  const { lineage } = cluster;
  const parent = historyOf(cluster);
  const saved = applied.position;
  if (lineage.at(-1)?.epoch !== saved.epoch) {
    throw new KvorumError(
      "data_corrupt",
      `the backup is of epoch ${saved.epoch}, its rows end in ${lineage.at(-1)?.epoch}`,
    );
  }
  const epoch = createEpoch(Math.max(saved.epoch, afterEpoch) + 1);
  writeClusterState(writer, {
    lineage: [...lineage, { epoch, startIndex: createLogIndex(saved.index + 1) }, { epoch, startIndex }],
    configuration: encodeConfiguration(configuration),
    version: CLUSTER_VERSION_MAX,
    startedAtMs: createWallMs(atMs),
    origin: { id: formatHistoryId(startIndex), ancestors: [{ history: parent.id, ...saved }, ...parent.ancestors] },
  });
  const position = { epoch, index: startIndex };
  writeAppliedState(writer, { ...applied, position });
  return { ...position, term: applied.term, leaderTimeMs: applied.leaderTimeMs };
}
