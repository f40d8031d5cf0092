// The durable copy of a node's history record (history/history.ts). It outlives the state, which a power failure may empty.

export interface HistoryStore {
  /** As read from disk at open; null if none was saved. */
  readonly saved: Uint8Array | null;
  /** Replaces the record atomically, after all earlier calls. Rejects if the disk is full or has failed. */
  save(record: Uint8Array): Promise<void>;
}
