// Which history a node's data belongs to: a restore from backup begins a new one.
import { readAppliedState, readClusterState } from "@kvorum/kv";
import { historyIdOf, type StateStore } from "@kvorum/replica";

/** Null while nothing is applied. */
export function readHistoryId(state: Pick<StateStore, "read">): number | null {
  return state.read((reader) =>
    readAppliedState(reader).position.index === 0 ? null : historyIdOf(readClusterState(reader).lineage),
  );
}
