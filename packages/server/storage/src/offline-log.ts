// Read-only access to a stopped node's log, so that a forced failover can inspect a failed region's disks.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { assertNotLocked } from "./directory/directory-lock.ts";
import { diskErrorFrom } from "./disk/disk-error.ts";
import { openOldLog } from "./lmdb/old-log.ts";
import { openLogDirectoryReadOnly } from "./log-file/log-directory.ts";
import { logFilesIn } from "./log-file/open-log.ts";
import { readLogFiles } from "./log-file/read-log-files.ts";
import type { StoredLog } from "./stored-log.ts";

export type { StoredLog as OfflineLog };

/**
 * Opens the log in a data directory that no process has open. A killed process's leftovers are tolerated.
 * @throws KvorumError data_locked — a running process has the directory open: query that node instead
 * @throws KvorumError invalid_argument — there is no log in it
 * @throws KvorumError data_corrupt — the log is damaged
 * @throws KvorumError disk_failed — an operating system error
 */
export async function openLogOffline(directory: string): Promise<StoredLog> {
  const logDirectory = join(directory, "log");
  try {
    assertNotLocked(directory);
    assertHasLog(logDirectory);
    return readLog(logDirectory);
  } catch (error) {
    throw diskErrorFrom(error, { attempt: "read the log of a stopped node", directory });
  }
}

function readLog(directory: string): StoredLog {
  const files = logFilesIn(directory);
  return existsSync(files) ? readLogFiles(openLogDirectoryReadOnly(files)) : openOldLog(directory);
}

function assertHasLog(directory: string): void {
  if (![logFilesIn(directory), join(directory, "data.mdb")].some((path) => existsSync(path))) {
    throw new KvorumError("invalid_argument", `there is no log in ${directory}`);
  }
}
