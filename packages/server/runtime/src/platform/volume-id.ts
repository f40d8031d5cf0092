// Identifies one attachment of the volume that holds a directory. Unflushed writes are lost when a volume is detached, even
// without a reboot.
import { realpathSync, statSync } from "node:fs";
import { basename } from "node:path";

/** Linux creates a directory in /sys/fs for each mount of these, and never reuses its inode number. */
const LISTED_FILE_SYSTEMS = ["ext4", "xfs", "f2fs"];

/** Differs for a copy of the directory and for another device; on the file systems above also after a remount. */
export function readVolumeId(directory: string): string {
  const { dev, ino } = statSync(directory, { bigint: true });
  return [dev, ino, ...(process.platform === "linux" ? mountNumbersOf(dev) : [])].join("-");
}

function mountNumbersOf(device: bigint): readonly bigint[] {
  // The layout of dev_t: makedev(3).
  const major = (device >> 8n) & 0xfffn;
  const minor = (device & 0xffn) | ((device >> 12n) & 0xffffff00n);
  try {
    const name = basename(realpathSync(`/sys/dev/block/${major}:${minor}`));
    return LISTED_FILE_SYSTEMS.flatMap(
      (type) => statSync(`/sys/fs/${type}/${name}`, { bigint: true, throwIfNoEntry: false })?.ino ?? [],
    );
  } catch {
    return []; // not a block device, or no /sys
  }
}
