// The process clusters that were started in a directory.
//
// They are listed in FOLDER/.kvorum/clusters: as the cluster's own directory or, with --data DIR, as a pointer file.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { writeJsonAtomic } from "@kvorum/runtime/files";
import { z } from "zod";
import type { ClusterRecord } from "../cluster-record.ts";
import { readClusterRecord } from "./process-site.ts";

const POINTER_SUFFIX = ".pointer.json";
const pointerSchema = z.object({ folder: z.string() });

/** The directory that lists the clusters started in `startFolder`. */
export function clustersFolderOf(startFolder: string): string {
  return join(startFolder, ".kvorum", "clusters");
}

/** Lets commands in `startFolder` find a cluster whose directory is elsewhere. */
export function writePointer(startFolder: string, record: ClusterRecord): Promise<void> {
  return writeJsonAtomic(pointerFile(startFolder, record.id), { folder: record.folder });
}

/** Removes what writePointer left, in `startFolder` and in every folder above it. */
export async function removePointers(startFolder: string, id: string): Promise<void> {
  for (const folder of foldersUpwards(startFolder)) {
    await rm(pointerFile(folder, id), { force: true });
  }
}

/** Every cluster started in `startFolder` or a parent, running or not; nearest directory first, then newest first. */
export function findClusters(startFolder: string): readonly ClusterRecord[] {
  return foldersUpwards(startFolder).flatMap((folder) => clustersIn(folder));
}

/** Every cluster started in exactly this folder, running or not, newest first. */
export function clustersIn(folder: string): readonly ClusterRecord[] {
  const clusters = clustersFolderOf(folder);
  if (!existsSync(clusters)) {
    return [];
  }
  return readdirSync(clusters)
    .map((name) => (name.endsWith(POINTER_SUFFIX) ? targetOf(join(clusters, name)) : join(clusters, name)))
    .flatMap(recordsAt)
    .sort((a, b) => b.startedAtMs - a.startedAtMs);
}

/** Empty if another command has just removed it. */
function recordsAt(folder: string): readonly ClusterRecord[] {
  try {
    return [readClusterRecord(folder)];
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

function pointerFile(startFolder: string, id: string): string {
  return join(clustersFolderOf(startFolder), `${id}${POINTER_SUFFIX}`);
}

function foldersUpwards(start: string): readonly string[] {
  const parent = dirname(start);
  return parent === start ? [start] : [start, ...foldersUpwards(parent)];
}
