// Saves settings sent to the nodes, for nodes that start later.
import { writeJsonAtomic } from "@kvorum/runtime/files";
import type { ClusterRecord } from "./cluster-record.ts";

/** Skipped for remote hosts, whose restarts are not observed here. */
export async function saveSettings({ site }: ClusterRecord, file: string, notified: unknown): Promise<void> {
  if (site.kind !== "hosts") {
    await writeJsonAtomic(file, notified);
  }
}
