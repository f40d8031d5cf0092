// A file system as full-disk handling sees it: a real one, or a memory disk.
import { type StatsFs, statfsSync } from "node:fs";
import { MARGIN_BYTES_MAX, MARGIN_BYTES_MIN } from "../limits.ts";
import { Ballast } from "./ballast.ts";

/** The share of a disk that is left free, for writes that are in flight when it becomes full. */
const MARGIN_SHARE: number = 1 / 16;
const UNKNOWN: DiskSpace = { freeBytes: Number.POSITIVE_INFINITY, marginBytes: MARGIN_BYTES_MAX };

/** The file system of a data directory. */
export function volumeOf(directory: string): Volume {
  const ballast = new Ballast(directory);
  return {
    name: directory,
    space: () => diskSpaceOf(directory),
    fillBallast: () => ballast.fill(),
    releaseBallast: (bytes) => ballast.release(bytes),
  };
}

/** The free space of a file system. */
export function diskSpaceOf(directory: string): DiskSpace {
  try {
    // Blocks are counted in frsize (statvfs(3)). bsize is the transfer size, 1 MiB on some shared directories; older Nodes give only that.
    const { bavail, blocks, bsize, frsize }: StatsFs & { readonly frsize?: number } = statfsSync(directory);
    const blockBytes = frsize || bsize;
    const marginBytes = Math.min(MARGIN_BYTES_MAX, Math.max(MARGIN_BYTES_MIN, blocks * blockBytes * MARGIN_SHARE));
    return blocks === 0 ? UNKNOWN : { freeBytes: bavail * blockBytes, marginBytes };
  } catch {
    return UNKNOWN;
  }
}

export interface DiskSpace {
  /** Infinite if the file system does not report it; then only a rejected write reveals a full disk. */
  readonly freeBytes: number;
  /** The disk counts as full below this much free space. */
  readonly marginBytes: number;
}

export interface Volume {
  /** For error messages. */
  readonly name: string;
  space(): DiskSpace;
  /** Reserves space for writes that must succeed on a full disk. @returns whether all of it is reserved */
  fillBallast(): boolean;
  /** @returns whether the ballast had that many bytes to free */
  releaseBallast(bytes: number): boolean;
}
