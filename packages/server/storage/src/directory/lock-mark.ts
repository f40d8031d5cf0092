// The file `lock` records which process has a data directory open, and in which boot. If it still exists at the next start, the last
// shutdown was unclean, or the directory is a copy of an open one.
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { codeOf } from "@kvorum/base";
import { hasCertainlyExited, isBootTime, isThisBoot } from "@kvorum/runtime/platform";
import { findFileId } from "../disk/file-id.ts";
import { NO_PROCESS, type ProcessIdentity } from "../disk/process-identity.ts";
import { isBlockDevice, type LockScope } from "./lock-scope.ts";

export interface LockMark extends ProcessIdentity {
  /** The directory that the process locked, since the file is copied with it. Absent in the marks of 0.3.0 and earlier. */
  readonly directoryId?: string | undefined;
  /** Absent in the marks of 0.8.0 and earlier, whose embedded stores serve no other process. */
  readonly canShare?: true;
  /** Absent in the marks of 0.9.0 and earlier, which write no holder record. */
  readonly hasRecord?: true;
}

/**
 * Whether a release without holder records may have the directory open beyond the reach of locks. Its mark does not name its file
 * system, and its stores must still open after a power failure. So this needs evidence of the same files on the other side of a mount.
 */
export function isMarkBeyondLocks(path: string, mark: LockMark, own: LockScope): boolean {
  const [device, inode] = mark.directoryId?.split("-") ?? [];
  if (mark.hasRecord === true || device === undefined || device === own.device) {
    return false;
  }
  const isOtherSystem = isBootTime(mark.bootId) !== isBootTime(own.bootId);
  const isMarkShared =
    process.platform === "linux" ? isBlockDevice(own.device) && !isBlockDevice(device) : isOtherSystem;
  const isOtherSide = own.isLocal ? isMarkShared : isOtherSystem || isBlockDevice(device);
  // Another system may have other inode numbers. A copy that preserves times has a later status change.
  const stats = statSync(path, { throwIfNoEntry: false });
  const isSameFile =
    findFileId(dirname(path)) === `${own.device}-${inode}` ||
    (isOtherSystem && stats !== undefined && stats.ctimeMs <= stats.mtimeMs);
  return isOtherSide && isSameFile && !(isThisBoot(mark.bootId) && hasCertainlyExited({ ...mark, pidNamespace: null }));
}

export function writeMark(path: string, mark: LockMark | undefined): void {
  if (mark === undefined) {
    rmSync(path, { force: true });
  } else {
    writeFileSync(path, JSON.stringify(mark));
  }
}

export function readMark(path: string): LockMark | undefined {
  try {
    // The usual case is faster without an exception.
    return statSync(path, { throwIfNoEntry: false }) && parseMark(readFileSync(path, "utf8"));
  } catch (error) {
    if (codeOf(error) === "ENOENT") {
      return undefined;
    }
    throw error;
  }
}

/** A malformed mark was torn by a crash, and counts as a dead process. */
function parseMark(text: string): LockMark {
  const gone: ProcessIdentity = { pid: NO_PROCESS, startTicks: null, bootId: null };
  try {
    const fields: unknown = JSON.parse(text);
    return isMark(fields) ? fields : gone;
  } catch {
    return gone;
  }
}

function isMark(fields: unknown): fields is LockMark {
  return (
    typeof fields === "object" &&
    fields !== null &&
    "pid" in fields &&
    typeof fields.pid === "number" &&
    "startTicks" in fields &&
    (fields.startTicks === null || typeof fields.startTicks === "string") &&
    "bootId" in fields &&
    (fields.bootId === null || typeof fields.bootId === "string") &&
    (!("directoryId" in fields) || typeof fields.directoryId === "string")
  );
}
