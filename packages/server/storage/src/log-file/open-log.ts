// Opens a datacenter's log in the `files` subdirectory, migrating the LMDB log of earlier releases. The old log is
// authoritative until the files are complete and durable, so an interrupted migration restarts.
import { existsSync, readdirSync, statSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { LogIndex } from "@kvorum/base";
import { syncDirectory } from "@kvorum/runtime/platform";
import type { DirectoryCapacity } from "../disk/directory-capacity.ts";
import type { AssertHeld } from "../disk/synced-file.ts";
import { MOVED_BYTES } from "../limits.ts";
import { openOldLog } from "../lmdb/old-log.ts";
import type { Flush } from "./flush.ts";
import { openLogDirectory } from "./log-directory.ts";
import { FileLogStore } from "./log-store.ts";
import { firstGroupOf, segmentName } from "./segment.ts";

const PREFIX = "newest-";

const LMDB_FILES = ["data.mdb", "lock.mdb"];

export function logFilesIn(directory: string): string {
  return join(directory, "files");
}

/** Whether a log of any release was written there. */
export function hasLog(directory: string): boolean {
  const files = logFilesIn(directory);
  return existsSync(files)
    ? readdirSync(files).some((name) => firstGroupOf(name) !== undefined && statSync(join(files, name)).size > 0)
    : existsSync(join(directory, "data.mdb"));
}

interface OpenLogOptions {
  readonly capacity?: DirectoryCapacity;
  readonly assertHeld?: AssertHeld;
  /** Called with the newest file, before entries are appended to it. */
  readonly trackLogFile?: (path: string) => void;
}

/**
 * @param shutOut resolves once earlier releases reject the directory; they would otherwise start a new log
 * @throws KvorumError data_corrupt, disk_full, disk_failed
 */
export async function openLog(
  directory: string,
  shutOut: () => Promise<void>,
  flush?: Flush,
  { capacity, assertHeld, trackLogFile }: OpenLogOptions = {},
): Promise<FileLogStore> {
  const files = logFilesIn(directory);
  const isInLmdb = !existsSync(files) && existsSync(join(directory, "data.mdb"));
  await (isInLmdb ? moveLog(directory, files, shutOut) : shutOut());
  for (const name of LMDB_FILES) {
    await rm(join(directory, name), { force: true });
  }
  const record = (number: number): Promise<void> => {
    trackLogFile?.(join(files, segmentName(number)));
    return recordNewestFile(files, number, assertHeld);
  };
  return await FileLogStore.open(openLogDirectory(files, flush, assertHeld), {
    directory,
    capacity,
    newest: { recorded: findRecorded(directory) ?? 0, record },
  });
}

async function moveLog(directory: string, files: string, shutOut: () => Promise<void>): Promise<void> {
  const draft = `${files}.new`;
  await rm(draft, { recursive: true, force: true });
  await using old = openOldLog(directory);
  const log = await FileLogStore.open(openLogDirectory(draft), { directory: draft });
  try {
    await log.reset(old.base, { hardState: old.hardState, lineage: old.lineage });
    while (log.lastIndex < old.lastIndex) {
      const entries = old.slice((log.lastIndex + 1) as LogIndex, old.lastIndex, MOVED_BYTES);
      await log.append({ hardState: undefined, entries });
    }
  } finally {
    await log.close();
  }
  await shutOut();
  await rename(draft, files);
  await syncDirectory(directory);
}

/**
 * Records which log file is the newest. Without it, a log that has lost that file would look as if it had ended
 * earlier. The record is the name of an empty file beside the log's directory, so it changes atomically and needs no
 * free space.
 * Precondition: the file and its name are durable.
 */
async function recordNewestFile(filesDirectory: string, groupNumber: number, assertHeld?: AssertHeld): Promise<void> {
  assertHeld?.();
  const directory = dirname(filesDirectory);
  const recorded = findRecorded(directory);
  if (recorded !== groupNumber) {
    const path = join(directory, PREFIX + groupNumber);
    await (recorded === undefined ? writeFile(path, "") : rename(join(directory, PREFIX + recorded), path));
    await syncDirectory(directory);
  }
}

function findRecorded(directory: string): number | undefined {
  const names = readdirSync(directory).filter((name) => name.startsWith(PREFIX));
  const numbers = names.map((name) => Number(name.slice(PREFIX.length))).filter(Number.isInteger);
  return numbers.length === 0 ? undefined : Math.max(...numbers);
}
