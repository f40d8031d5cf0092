// The directory of one benchmark run, on the disk that is measured.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Runs `work` with a new directory, and removes it.
 * @throws the signal's reason — on abort, in place of the errors that the abort causes
 */
export async function inTemporaryDirectory<Result>(
  signal: AbortSignal,
  work: (directory: string) => Promise<Result>,
): Promise<Result> {
  const directory = await mkdtemp(join(tmpdir(), "kvorum-bench-"));
  try {
    return await work(directory);
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
