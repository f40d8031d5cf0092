// What happened during a run, as all journals together tell it. Times are by the cluster's clock.
import type { Region } from "@kvorum/base";
import type { ReplicaRecord } from "../recording/replica-record.ts";
import type { CommitHistory } from "./commit-history.ts";

export interface RunRecord {
  readonly history: CommitHistory;
  readonly replicas: readonly ReplicaRecord[];
  /** The deliberate delay of a region while it is not the primary, in ms. */
  readonly delayMsOf: (region: Region) => number;
  /** The start of the load, and its last response. */
  readonly originAtMs: number;
  readonly loadEndMs: number;
  /** When the replicas had caught up, or the run stopped waiting for them. */
  readonly endMs: number;
}
