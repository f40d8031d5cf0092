// A replica's applied entries for an archiver, with what it needs to tell a gap, a failover and a restore.
import { createLogIndex, type LogIndex, type WallMs } from "@kvorum/base";
import type { ClusterState, HistoryAncestor } from "@kvorum/kv";
import type { Applier } from "../apply/applier.ts";
import { historyOf } from "../history/history-id.ts";
import { LOG_PAGE_BYTES } from "../limits.ts";
import type { LogStore } from "../ports/log-store.ts";

export interface LogPage {
  /** Differs between clusters, and after every restore. Empty: nothing has been written yet. */
  readonly history: string;
  readonly ancestors: readonly HistoryAncestor[];
  /** The time of the first write or of the restore; 0 if unknown. */
  readonly startedAtMs: number;
  readonly lineage: ClusterState["lineage"];
  readonly firstIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  /** At the applied index. */
  readonly stateDigest: string;
  /** No commit acknowledged before this time is after the applied index; 0 if unknown. */
  readonly completeAtMs: number;
  /** Encoded entries, all of one epoch. Empty if the entry that was asked for is compacted, or not applied yet. */
  readonly frames: readonly Uint8Array[];
}

interface LogPageSources {
  readonly log: Pick<LogStore, "firstIndex" | "slice">;
  readonly applier: Pick<Applier, "appliedIndex" | "cluster" | "stateDigest" | "base">;
  readonly wallNow: WallMs;
  /** The proven age of the state; NaN if there is no proof. */
  readonly ageMs: number;
}

export function readLogPage({ log, applier, wallNow, ageMs }: LogPageSources, fromIndex: number): LogPage {
  const { appliedIndex, cluster, stateDigest } = applier;
  const isInLog = fromIndex >= log.firstIndex && fromIndex <= appliedIndex;
  const entries = isInLog ? log.slice(createLogIndex(fromIndex), appliedIndex, LOG_PAGE_BYTES) : [];
  const { id, ancestors } = historyOf(cluster);
  return {
    history: applier.base.leaderTimeMs === 0 ? "" : id,
    ancestors,
    startedAtMs: Math.floor(cluster.startedAtMs ?? 0),
    lineage: cluster.lineage,
    firstIndex: log.firstIndex,
    appliedIndex,
    stateDigest,
    completeAtMs: Number.isNaN(ageMs) ? 0 : Math.floor(wallNow - ageMs),
    frames: entries.filter(({ epoch }) => epoch === entries[0]?.epoch).map(({ frame }) => frame),
  };
}
