// The stores of one datacenter, opened and closed together.
import type { BranchStore, HistoryStore, LogStore, StateStore } from "@kvorum/replica";

export interface Stores extends AsyncDisposable {
  readonly log: LogStore;
  readonly state: StateStore;
  readonly branches: BranchStore;
  readonly history: HistoryStore;
  /** Waits for an in-flight append, flushes the state and closes all stores. Idempotent. */
  close(): Promise<void>;
}
