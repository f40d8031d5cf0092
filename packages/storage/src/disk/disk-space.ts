// The free space of a file system.
import { statfsSync } from "node:fs";
import { MARGIN_BYTES_MAX, MARGIN_BYTES_MIN, MARGIN_SHARE } from "../limits.ts";
import type { DiskSpace } from "./volume.ts";

const UNKNOWN: DiskSpace = { freeBytes: Number.POSITIVE_INFINITY, marginBytes: MARGIN_BYTES_MAX };

export function diskSpaceOf(directory: string): DiskSpace {
  try {
    const { bavail, blocks, bsize } = statfsSync(directory);
    const marginBytes = Math.min(MARGIN_BYTES_MAX, Math.max(MARGIN_BYTES_MIN, blocks * bsize * MARGIN_SHARE));
    return blocks === 0 ? UNKNOWN : { freeBytes: bavail * bsize, marginBytes };
  } catch {
    return UNKNOWN;
  }
}
