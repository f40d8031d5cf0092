export { type ArchiveReport, archiveReportsPath, saveArchiveReports } from "./directory/archive-reports.ts";
export type { DataIdentity } from "./directory/data-identity.ts";
export { HistoryFile } from "./directory/history-file.ts";
export { findLockHolder } from "./directory/kernel-lock.ts";
export {
  hasProtectionExemption,
  removeProtectionExemption,
  saveProtectionExemption,
} from "./directory/protection-exemption.ts";
export { RESTORING_DIRECTORY, refuseUnfinishedRestore } from "./directory/unfinished-restore.ts";
export { FLUSH_DELAY_MS_MAX, MEMORY_MARGIN_BYTES } from "./limits.ts";
export type { StateOrigin } from "./lmdb/state-directories.ts";
export {
  createMemoryDisk,
  type DiskCounters,
  type MemoryDisk,
  type MemoryDiskOptions,
  type WriteFailure,
} from "./memory/disk.ts";
export { openMemoryStores } from "./memory/open-stores.ts";
export { MemoryStateStore } from "./memory/state-store.ts";
export { type OfflineLog, openLogOffline } from "./offline-log.ts";
export { type LmdbStores, type LmdbStoresOptions, openLmdbStores } from "./open-stores.ts";
export { checkFlushDelay, SlowLogStore } from "./slow-log-store.ts";
export type { Stores } from "./stores.ts";
