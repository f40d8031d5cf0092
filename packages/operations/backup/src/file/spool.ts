// A backup's header is written last and its chunks are read several times, which neither a pipe nor gzip allows. So those go through
// a temporary file.
import { randomUUID } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { noSuchPlace, OWNER_ONLY_MODE } from "@kvorum/runtime/files";

export interface Spool {
  readonly handle: FileHandle;
  /** For messages. */
  readonly name: string;
}

/**
 * The file has no name, so nothing is left however the process ends.
 * @throws KvorumError invalid_argument — the temporary directory is not writable
 */
export async function openSpool(): Promise<Spool> {
  const name = `a temporary file in ${tmpdir()} (TMPDIR)`;
  const path = join(tmpdir(), `kvorum-backup-${randomUUID()}`);
  const handle = await open(path, "wx+", OWNER_ONLY_MODE).catch((cause: unknown) => {
    throw noSuchPlace(name, cause);
  });
  await rm(path);
  return { handle, name };
}
