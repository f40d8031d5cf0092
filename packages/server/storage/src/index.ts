export { type ArchiveReport, archiveReportsPath, saveArchiveReports } from "./directory/archive-reports.ts";
export { CLUSTER_LINK_FILE, CLUSTER_RECORD_FILE, refuseClusterDirectory } from "./directory/cluster-directory.ts";
export { type DataIdentity, hasIdentity } from "./directory/data-identity.ts";
export { refuseHolderBeyondLocks } from "./directory/directory-lock.ts";
export { HistoryFile } from "./directory/history-file.ts";
export { findLockHolder } from "./directory/kernel-lock.ts";
export {
  hasProtectionExemption,
  removeProtectionExemption,
  saveProtectionExemption,
} from "./directory/protection-exemption.ts";
export { lockForSetup } from "./directory/setup-lock.ts";
export { RESTORING_DIRECTORY, refuseUnfinishedRestore } from "./directory/unfinished-restore.ts";
export { diskErrorFrom } from "./disk/disk-error.ts";
export { findFileId } from "./disk/file-id.ts";
export { writeToFile } from "./disk/write-to-file.ts";
export { FLUSH_DELAY_MS_MAX, LOCK_WAIT_MS, MEMORY_MARGIN_BYTES, QUICK_FLUSH_MS_MAX } from "./limits.ts";
export type { StateOrigin } from "./lmdb/state-directories.ts";
export { checkFlushDelay, FlushDelay } from "./log-file/flush-delay.ts";
export { mainProcess } from "./main-process.ts";
export { createMemoryDisk, type DiskImage, type MemoryDisk, type MemoryDiskOptions } from "./memory/disk.ts";
export { type DiskContents, openFileLogStores, readFileLogStores, rotFileLog } from "./memory/file-log.ts";
export { openMemoryStores } from "./memory/open-stores.ts";
export { MemoryStateStore } from "./memory/state-store.ts";
export { type OfflineLog, openLogOffline } from "./offline-log.ts";
export { type LmdbStores, type LmdbStoresOptions, openLmdbStores } from "./open-stores.ts";
export type { Stores } from "./stores.ts";
