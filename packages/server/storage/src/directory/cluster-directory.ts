// Recognizes the directory of a local cluster. Its data is in other directories, so it would otherwise open as a new, empty store.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { KvorumError } from "@kvorum/base";

/** Describes the cluster whose datacenters are the subdirectories. */
export const CLUSTER_RECORD_FILE = "cluster.json";
/** Names the directory in which `kvorum dev` keeps its cluster. */
export const CLUSTER_LINK_FILE = "location.json";

/** @throws KvorumError data_mismatch */
export function refuseClusterDirectory(directory: string): void {
  // An application may have files of these names, so their fields decide.
  if (
    hasFields(join(directory, CLUSTER_RECORD_FILE), ["datacenters", "keepsData"]) ||
    hasFields(join(directory, CLUSTER_LINK_FILE), ["directory", "owner"])
  ) {
    throw new KvorumError("data_mismatch", `cannot open ${directory} as a store: it holds a cluster`, {
      remedy:
        "start the cluster with kvorum up --data, and open its address; to make a store of a backup, run kvorum restore --embedded",
    });
  }
}

function hasFields(file: string, fields: readonly string[]): boolean {
  try {
    const found = Object.keys(JSON.parse(readFileSync(file, "utf8")));
    return fields.every((field) => found.includes(field));
  } catch {
    return false; // The file is missing, or is not a JSON object.
  }
}
