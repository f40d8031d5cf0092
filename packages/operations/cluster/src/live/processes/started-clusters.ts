// The process clusters that were started in a directory.
//
// They are listed in DIRECTORY/.kvorum/clusters: as the cluster's own directory or, with --data DIR, as a pointer file.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { writeJsonAtomic } from "@kvorum/runtime/files";
import { z } from "zod";
import type { ClusterRecord } from "../cluster-record.ts";
import { readClusterRecord } from "./process-site.ts";

const POINTER_SUFFIX = ".pointer.json";
const pointerSchema = z.object({ folder: z.string() });

/** The directory that lists the clusters started in `startDirectory`. */
export function clustersDirectoryOf(startDirectory: string): string {
  return join(startDirectory, ".kvorum", "clusters");
}

/** A `.kvorum` directory holds data and access tokens. An existing .gitignore is kept. */
export async function excludeFromGit(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, ".gitignore"), "*\n", { flag: "wx" }).catch(() => {}); // one exists
}

/** Lets commands in `startDirectory` find a cluster whose directory is elsewhere. */
export function writePointer(startDirectory: string, record: ClusterRecord): Promise<void> {
  return writeJsonAtomic(pointerFile(startDirectory, record.id), { folder: record.directory });
}

/** Removes what writePointer left, in `startDirectory` and in every directory above it. */
export async function removePointers(startDirectory: string, id: string): Promise<void> {
  for (const directory of directoriesUpwards(startDirectory)) {
    await rm(pointerFile(directory, id), { force: true });
  }
}

/** Every cluster started in `startDirectory` or a parent, running or not; nearest directory first, then newest first. */
export function findClusters(startDirectory: string): readonly ClusterRecord[] {
  return directoriesUpwards(startDirectory).flatMap((directory) => clustersIn(directory));
}

/** Every cluster started in exactly this directory, running or not, newest first. */
export function clustersIn(directory: string): readonly ClusterRecord[] {
  const clusters = clustersDirectoryOf(directory);
  if (!existsSync(clusters)) {
    return [];
  }
  return readdirSync(clusters)
    .map((name) => (name.endsWith(POINTER_SUFFIX) ? targetOf(join(clusters, name)) : join(clusters, name)))
    .flatMap(recordsAt)
    .sort((a, b) => b.startedAtMs - a.startedAtMs);
}

/** Empty if another command has just removed it. */
function recordsAt(directory: string): readonly ClusterRecord[] {
  try {
    return [readClusterRecord(directory)];
  } catch (error) {
    if (KvorumError.from(error).code === "cluster_not_found") {
      return [];
    }
    throw error;
  }
}

function targetOf(file: string): string {
  return pointerSchema.parse(JSON.parse(readFileSync(file, "utf8"))).folder;
}

function pointerFile(startDirectory: string, id: string): string {
  return join(clustersDirectoryOf(startDirectory), `${id}${POINTER_SUFFIX}`);
}

export function directoriesUpwards(start: string): readonly string[] {
  const parent = dirname(start);
  return parent === start ? [start] : [start, ...directoriesUpwards(parent)];
}
