// Opens the log of a voter whose process has ended.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { isSameHistory } from "@kvorum/kv";
import { decodeHistory } from "@kvorum/replica";
import { HistoryFile, type OfflineLog, openLogOffline } from "@kvorum/storage";

/** Null if the log is of another history, another process has it open, or it may be incomplete. */
export async function tryOpenLog(directory: string, history: string | undefined): Promise<OfflineLog | null> {
  try {
    const { saved } = await HistoryFile.open(directory);
    if (history !== undefined && saved !== null && !isSameHistory(history, decodeHistory(saved).id)) {
      return null;
    }
    const log = await openLogOffline(directory);
    // A voter that has promised the next epoch moves its last entries to a branch, which only the running node can read.
    if (log.lineage.promised !== null && existsSync(join(directory, "branches"))) {
      await log.close();
      return null;
    }
    return log;
  } catch (error) {
    // Its certificate is less exact then, and says so; the failover itself is done.
    return ignoreUnreadable(KvorumError.from(error));
  }
}

function ignoreUnreadable(error: KvorumError): null {
  if (["data_locked", "invalid_argument", "data_corrupt", "disk_failed"].includes(error.code)) {
    return null;
  }
  throw error;
}
