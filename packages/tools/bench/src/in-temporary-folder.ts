// The directory of one benchmark run, on the disk that is measured.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Runs `work` with a new directory, and removes it.
 * @throws the signal's reason — on abort, in place of the errors that the abort causes
 */
export async function inTemporaryFolder<Result>(
  signal: AbortSignal,
  work: (folder: string) => Promise<Result>,
): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), "kvorum-bench-"));
  try {
    return await work(folder);
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
