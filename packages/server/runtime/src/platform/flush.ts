// Flushes files and directories. It uses descriptors, because Yarn's Plug'n'Play replaces FileHandle with one that cannot flush.
import { fdatasync, fsync } from "node:fs";
import { open } from "node:fs/promises";
import { promisify } from "node:util";

export const flushFile: (fd: number) => Promise<void> = promisify(fsync);
/** Omits the metadata that a later read does not need. */
export const flushFileData: (fd: number) => Promise<void> = promisify(fdatasync);

/** Windows and some network file systems cannot flush a directory. NTFS journals its names; PostgreSQL ignores these errors too. */
const UNSUPPORTED_CODES: readonly unknown[] = ["EPERM", "EISDIR", "EINVAL", "ENOTSUP", "EBADF"];

/** Makes the names in a directory durable: flushing a new file does not flush its name. */
export async function syncDirectory(directory: string): Promise<void> {
  try {
    const handle = await open(directory, "r");
    await flushFile(handle.fd).finally(() => handle.close());
  } catch (error) {
    if (!UNSUPPORTED_CODES.includes((error as NodeJS.ErrnoException).code)) {
      throw error;
    }
  }
}
