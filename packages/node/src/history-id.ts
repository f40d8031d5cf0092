// Identifies the history of a node's data. A restore from backup starts a new history.
import { readAppliedState, readClusterState } from "@kvorum/kv";
import { historyIdOf, type StateStore } from "@kvorum/replica";

/** Null until an entry has been applied. */
export function readHistoryId(state: Pick<StateStore, "read">): number | null {
  return state.read((reader) =>
    readAppliedState(reader).position.index === 0 ? null : historyIdOf(readClusterState(reader).lineage),
  );
}
