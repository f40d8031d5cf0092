// Records which log file is the newest. Without it, a log that has lost that file would look as if it had ended earlier.
//
// The record is the name of an empty file beside the log's directory, so it changes atomically and needs no free space.
import { readdirSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { syncDirectory } from "@kvorum/runtime/platform";

const PREFIX = "newest-";

/** Precondition: the file and its name are durable. */
export async function recordNewestFile(filesDirectory: string, groupNumber: number): Promise<void> {
  const directory = dirname(filesDirectory);
  const recorded = findRecorded(directory);
  if (recorded !== groupNumber) {
    const path = join(directory, PREFIX + groupNumber);
    await (recorded === undefined ? writeFile(path, "") : rename(join(directory, PREFIX + recorded), path));
    await syncDirectory(directory);
  }
}

/** @param groupNumber of the first group in the newest readable file @throws KvorumError data_corrupt */
export function checkNewestFile(filesDirectory: string, groupNumber: number): void {
  const recorded = findRecorded(dirname(filesDirectory)) ?? 0;
  if (groupNumber < recorded) {
    throw new KvorumError(
      "data_corrupt",
      `the newest log file of ${filesDirectory}, number ${recorded}, is missing or empty; the directory was left unchanged`,
      { remedy: "put the file back; otherwise wipe this datacenter, or restore a backup" },
    );
  }
}

function findRecorded(directory: string): number | undefined {
  const names = readdirSync(directory).filter((name) => name.startsWith(PREFIX));
  const numbers = names.map((name) => Number(name.slice(PREFIX.length))).filter(Number.isInteger);
  return numbers.length === 0 ? undefined : Math.max(...numbers);
}
