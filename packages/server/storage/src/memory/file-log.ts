// The production log on a memory disk, for the simulator: opening it, reading it offline, and bit rot.
import { broken, createLogIndex, mustExist, type Prng } from "@kvorum/base";
import type { BranchStore, Clock, LogStore } from "@kvorum/replica";
import { findGroups, GROUP_HEADER_BYTES, MARK_BYTES } from "../log-file/group.ts";
import { decodeLogChange, type FramePlace } from "../log-file/log-change.ts";
import type { LogDirectory } from "../log-file/log-directory.ts";
import { FileLogStore } from "../log-file/log-store.ts";
import { readLogFiles } from "../log-file/read-log-files.ts";
import { firstGroupOf, segmentHeaderOf } from "../log-file/segment.ts";
import { applyTailCopies } from "../log-file/tail-copies.ts";
import type { Stores } from "../stores.ts";
import { MemoryBranchStore } from "./branch-store.ts";
import type { MemoryDisk } from "./disk.ts";
import { type LogDevice, noSpaceError } from "./log-directory.ts";
import { capacityOf, joinMemoryStores } from "./open-stores.ts";

export interface FileLogSettings {
  /** The size at which the log rolls over to a new file, in bytes. */
  readonly fileBytes: number;
  /** Draws the marks of the files. */
  readonly random: Prng;
  /** Asked at the end of each of the log's flushes, which then fails with ENOSPC. */
  readonly failsFlush: () => boolean;
}

/**
 * As `openMemoryStores`, with the production log. The caller must crash the disk if this fails.
 * @throws KvorumError data_corrupt, disk_full — as FileLogStore.open
 */
export async function openFileLogStores(
  disk: MemoryDisk,
  clock: Clock,
  { fileBytes, random, failsFlush }: FileLogSettings,
): Promise<Stores> {
  const session = disk.beginSession();
  const { logDirectory, volume } = disk;
  const capacity = capacityOf(disk, clock);
  const device: LogDevice = {
    assertAlive: session.assertAlive,
    freeBytes: () => volume.space().freeBytes,
    flush: (bytes) =>
      new Promise((resolve, reject) => {
        session.flush(() => (failsFlush() ? reject(noSpaceError("fdatasync")) : resolve()), bytes);
      }),
  };
  const files = logDirectory.open(device);
  const lastName = files.names().at(-1);
  if (lastName !== undefined && applyTailCopies(readWhole(files, lastName)).repairs.length > 0) {
    logDirectory.onEvent("log_tail_copy_applied");
  }
  const log = await FileLogStore.open(files, {
    directory: volume.name,
    fileBytes,
    capacity,
    createMark: () => new Uint8Array(MARK_BYTES).map(() => random.integer(0, 0xff)),
    newest: {
      recorded: logDirectory.newestNumber,
      record: async (groupNumber) => {
        logDirectory.newestNumber = groupNumber;
      },
    },
  });
  return joinMemoryStores(disk, { session, capacity, log });
}

export interface DiskContents {
  readonly log: Pick<LogStore, "hardState" | "lineage" | "firstIndex" | "lastIndex" | "termAt" | "slice">;
  readonly branches: BranchStore;
}

const READ_ONLY = {
  assertAlive: (): void => undefined,
  freeBytes: (): number => 0,
  flush: (): never => broken("a disk that is read offline is not written"),
};

/** Reads the disk without changing it, as an operator reads that of a stopped node. @throws KvorumError data_corrupt */
export function readFileLogStores(disk: MemoryDisk): DiskContents {
  const log = readLogFiles(disk.logDirectory.open(READ_ONLY));
  return {
    log: { ...log, firstIndex: createLogIndex(log.base.index + 1) },
    branches: new MemoryBranchStore(disk.branches, READ_ONLY),
  };
}

/** Damage to the last flushed group looks like a torn write (ADR 2), and one more group may be in flight. */
const LAST_GROUPS_SPARED = 2;

/**
 * Flips a random bit of the entry at this share of the files, 0..1. Half of the time it flips a second one anywhere in the groups, which
 * only recovery may read. @returns whether there was an entry to damage
 */
export function rotFileLog({ logDirectory }: MemoryDisk, share: number, random: Prng): boolean {
  const files = logDirectory.open(READ_ONLY);
  const groups = files.names().flatMap((name) => {
    // Without the tail copies, since a group that is only in a slot is soon written again from memory.
    const bytes = readWhole(files, name);
    const header = segmentHeaderOf(bytes);
    const number = mustExist(firstGroupOf(name), `the number of ${name}`);
    const found = header && findGroups(bytes, header.mark, { number, offset: header.firstGroupOffset });
    return (found?.groups ?? []).map((group) => ({ name, ...group }));
  });
  const damageable = groups.slice(0, -LAST_GROUPS_SPARED);
  const entries = damageable.flatMap(({ name, body, bodyOffset }) =>
    framesIn(body).map(({ offset, lengthBytes }) => ({ name, from: bodyOffset + offset, lengthBytes })),
  );
  const entry = entries[Math.floor(share * (entries.length - 1))];
  if (entry === undefined) {
    return false;
  }
  logDirectory.flipBit(entry.name, entry.from + random.integer(0, entry.lengthBytes - 1), random.integer(0, 7));
  const other = random.float() < 0.5 ? damageable[random.integer(0, damageable.length - 1)] : undefined;
  if (other !== undefined) {
    const offset = random.integer(other.bodyOffset - GROUP_HEADER_BYTES, other.endOffset - 1);
    logDirectory.flipBit(other.name, offset, random.integer(0, 7));
  }
  return true;
}

/** None, if earlier rot has made the group unreadable. */
function framesIn(body: Uint8Array): readonly FramePlace[] {
  try {
    return decodeLogChange(body).frames;
  } catch {
    return [];
  }
}

function readWhole(files: LogDirectory, name: string): Uint8Array {
  const file = files.open(name);
  return file.read(0, file.sizeBytes);
}
