// The file with the faults that a local cluster should have. A node process reads it before it serves.
import { existsSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { SavedFaults } from "@kvorum/protocol";
import { writeJsonAtomic } from "@kvorum/runtime/files";
import type { ClusterRecord } from "./cluster-record.ts";
import { readIfPresent } from "./read-if-present.ts";
import { withLock } from "./with-lock.ts";

type Directory = Pick<ClusterRecord, "directory">;

/** Release 0.4.0 saved each part of the document in a file of its own. */
const OLD_FILES = { links: "wan.json", slowDisks: "disks.json", adversary: "adversary.json" };

export function faultsFileOf({ directory }: Directory): string {
  return join(directory, "faults.json");
}

export function readSavedFaults(cluster: Directory): SavedFaults {
  const old = Object.fromEntries(findOldFiles(cluster).map(([part, file]) => [part, readJson(file)]));
  return { ...readJson(faultsFileOf(cluster)), ...old };
}

/** Replaces the document. A lock orders concurrent commands, so that neither loses the other's fault. */
export async function saveFaults(cluster: Directory, update: (saved: SavedFaults) => SavedFaults): Promise<void> {
  const lock = `${faultsFileOf(cluster)}.lock`;
  await mkdir(cluster.directory, { recursive: true });
  await withLock(lock, async () => {
    await writeJsonAtomic(faultsFileOf(cluster), update(readSavedFaults(cluster)));
    await Promise.all(findOldFiles(cluster).map(([, file]) => rm(file, { force: true })));
  });
}

/** Moves the faults that release 0.4.0 saved into the file that nodes read. */
export async function migrateSavedFaults(cluster: Directory): Promise<void> {
  if (findOldFiles(cluster).length > 0) {
    await saveFaults(cluster, (saved) => saved);
  }
}

function findOldFiles({ directory }: Directory): readonly (readonly [part: string, file: string])[] {
  const files = Object.entries(OLD_FILES).map(([part, name]) => [part, join(directory, name)] as const);
  return files.filter(([, file]) => existsSync(file));
}

function readJson(file: string): object | undefined {
  const text = readIfPresent(file);
  return text === null ? undefined : JSON.parse(text);
}
