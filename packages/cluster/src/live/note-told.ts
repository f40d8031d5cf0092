// What the nodes were told is noted beside their cluster, for those that are started later.
import { writeJsonAtomic } from "../files/atomic-file.ts";
import type { ClusterRecord } from "./cluster-record.ts";

/** Not of other hosts: nobody here sees them start. */
export async function noteTold({ site }: ClusterRecord, file: string, told: unknown): Promise<void> {
  if (site.kind !== "hosts") {
    await writeJsonAtomic(file, told);
  }
}
