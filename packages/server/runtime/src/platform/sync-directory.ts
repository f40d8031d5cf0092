// Makes the names in a directory durable: flushing a new file does not flush its name.
import { open } from "node:fs/promises";

/** Windows and some network file systems cannot flush a directory. NTFS journals its names; PostgreSQL ignores these errors too. */
const UNSUPPORTED_CODES: readonly unknown[] = ["EPERM", "EISDIR", "EINVAL", "ENOTSUP", "EBADF"];

export async function syncDirectory(directory: string): Promise<void> {
  try {
    const handle = await open(directory, "r");
    await handle.sync().finally(() => handle.close());
  } catch (error) {
    if (!UNSUPPORTED_CODES.includes((error as NodeJS.ErrnoException).code)) {
      throw error;
    }
  }
}
