// Warns about a second cluster in one directory, and explains how to address each.
import { relative } from "node:path";
import { formatRoughMs } from "@kvorum/base";
import { clusterFlagOf } from "@kvorum/cluster";
import type { ClusterRecord } from "@kvorum/launchers";

/** What `up` prints when it has started another cluster. */
export function otherClusterText(
  { id, directory, startedAtMs }: Pick<ClusterRecord, "id" | "directory" | "startedAtMs">,
  { startDirectory, nowMs }: { readonly startDirectory: string; readonly nowMs: number },
): string {
  const inside = relative(startDirectory, directory);
  const words = clusterFlagOf(inside.startsWith("..") ? directory : inside);
  return (
    `a cluster is already running here: ${id}, started ${formatRoughMs(nowMs - startedAtMs)} ago; commands use the new one by default\n` +
    `  the previous one: kvorum status${words}, kvorum down${words}\n` +
    "  to keep only the previous one: kvorum down, which stops the new one"
  );
}
