// The stores of one datacenter, opened and closed together.
import type { BranchStore, LogStore, StateStore } from "@kvorum/replica";

export interface Stores extends AsyncDisposable {
  readonly log: LogStore;
  readonly state: StateStore;
  readonly branches: BranchStore;
  /** Waits for an in-flight append, flushes the state and closes all stores. Idempotent. */
  close(): Promise<void>;
}
