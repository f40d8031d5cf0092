// The free space of a file system.
import { type StatsFs, statfsSync } from "node:fs";
import { MARGIN_BYTES_MAX, MARGIN_BYTES_MIN, MARGIN_SHARE } from "../limits.ts";
import type { DiskSpace } from "./volume.ts";

const UNKNOWN: DiskSpace = { freeBytes: Number.POSITIVE_INFINITY, marginBytes: MARGIN_BYTES_MAX };

export function diskSpaceOf(directory: string): DiskSpace {
  try {
    // Blocks are counted in frsize (statvfs(3)). bsize is the transfer size, 1 MiB on some shared folders; older Nodes give only that.
    const { bavail, blocks, bsize, frsize }: StatsFs & { readonly frsize?: number } = statfsSync(directory);
    const blockBytes = frsize || bsize;
    const marginBytes = Math.min(MARGIN_BYTES_MAX, Math.max(MARGIN_BYTES_MIN, blocks * blockBytes * MARGIN_SHARE));
    return blocks === 0 ? UNKNOWN : { freeBytes: bavail * blockBytes, marginBytes };
  } catch {
    return UNKNOWN;
  }
}
