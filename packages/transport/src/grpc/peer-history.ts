// A restored cluster on other hosts keeps its cluster id, so peers also compare the id of their history. A node that was not restored
// with the others, or from another run of `kvorum restore`, would mix two logs.
import type { Metadata } from "@grpc/grpc-js";
import { KvorumError } from "@kvorum/base";

/** Null: the node has no data yet, and may join any history. */
export type HistoryId = number | null;

const HISTORY_KEY = "kvorum-history";
const EMPTY = "empty";
/** The id of a cluster that was never restored. Also assumed for releases that send none. */
const ORIGINAL = "0";

export function advertiseHistory(metadata: Metadata, own: HistoryId): void {
  metadata.set(HISTORY_KEY, String(own ?? EMPTY));
}

/** @throws KvorumError data_mismatch — both nodes have data, of different histories */
export function assertSameHistory(peerMetadata: Metadata, own: HistoryId): void {
  const peer = peerMetadata.get(HISTORY_KEY)[0]?.toString() ?? ORIGINAL;
  if (own !== null && peer !== EMPTY && peer !== String(own)) {
    throw new KvorumError(
      "data_mismatch",
      `the caller has history ${peer} and this node ${own}: their data directories are not from the same restore`,
    );
  }
}
