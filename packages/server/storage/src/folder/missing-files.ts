// Detects a data directory that has lost files, for example to a cleanup or a copy that leaves out `*.log`. Opening it would take
// the missing part for a new one, and discard the rest.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { findStateFiles, POINTER_FILE } from "../lmdb/state-folders.ts";
import { hasLog } from "../log-file/open-log.ts";

/**
 * The log is durable before any state has a file, and state.json before any checkpoint. Does not modify the directory.
 * @throws KvorumError data_corrupt
 */
export async function checkNoFileMissing(directory: string, logDirectory: string): Promise<void> {
  const kinds = await findStateFiles(directory);
  if (kinds.length > 0 && !hasLog(logDirectory)) {
    throw missing(directory, `the *.log files of ${logDirectory} are missing or empty`);
  }
  if (kinds.includes("checkpoint") && !existsSync(join(directory, POINTER_FILE))) {
    throw missing(directory, `${POINTER_FILE} is missing`);
  }
}

function missing(directory: string, found: string): KvorumError {
  return new KvorumError("data_corrupt", `${directory} has a state, but ${found}; it was left unchanged`, {
    remedy: "put the missing files back; otherwise wipe this datacenter, or restore a backup",
  });
}
