// The id of a history: of a cluster's data since the cluster was created, or since it was restored.
//
// An id is a random number in twelve hex digits. A restore uses the random index at which its log continues. Data of release 0.3.0
// or earlier has the id START-RESTORE instead: the time of its first write or of its restore, and that index. Either is 0 if the
// data does not record it. Ids are only ever compared for equality.
import type { ClusterState, HistoryOrigin } from "@kvorum/kv";
import { restoreIndexOf } from "../log/lineage.ts";

const ID_DIGITS = 12;

/** @param number 1 to LOG_INDEX_MAX */
export function formatHistoryId(number: number): string {
  return number.toString(16).padStart(ID_DIGITS, "0");
}

/** The id of data that has no recorded origin. */
export function legacyHistoryId(startedAtMs: number | null, restoreIndex: number): string {
  return `${Math.floor(startedAtMs ?? 0)}-${restoreIndex}`;
}

/** The history of a state that has applied at least one entry. */
export function historyOf({ origin, startedAtMs, lineage }: ClusterState): HistoryOrigin {
  const restoreIndex = restoreIndexOf(lineage);
  // A restore by an earlier release keeps the origin of its backup, which is then not its own.
  const isOwn = origin !== null && (restoreIndex === 0 || origin.id === formatHistoryId(restoreIndex));
  return isOwn ? origin : { id: legacyHistoryId(startedAtMs, restoreIndex), ancestors: [] };
}
