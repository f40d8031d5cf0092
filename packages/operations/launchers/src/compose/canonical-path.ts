// Compose labels containers with the shell's $PWD, which may go through a link, or have another letter case than the directory.
import { realpathSync, statSync } from "node:fs";

/** Unchanged if it does not exist. Only the native function corrects the case on macOS and Windows. */
export function canonicalPathOf(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return path;
  }
}

export function isSamePath(a: string, b: string): boolean {
  const [one, other] = [canonicalPathOf(a), canonicalPathOf(b)];
  // Linux corrects no case, even on a file system that ignores it, such as WSL's /mnt/c.
  return one === other || (one.toLowerCase() === other.toLowerCase() && identityOf(one) === identityOf(other));
}

function identityOf(path: string): string {
  try {
    const { dev, ino } = statSync(path, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return path;
  }
}
