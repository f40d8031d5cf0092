// The doctor's check of what archivers have reported to the nodes.
import type { NodeStatus } from "@kvorum/protocol";
import { ARCHIVE_AGE_MS_MAX } from "../limits.ts";
import type { Finding } from "./checks.ts";
import { findingsOf } from "./problems.ts";

export function archiveFindings({ statuses }: { readonly statuses: readonly NodeStatus[] }): readonly Finding[] {
  const ages = statuses.flatMap(({ runtime }) => runtime?.archiveAgeMs || []);
  const ageMs = Math.min(...ages);
  const detail = Number.isFinite(ageMs)
    ? `the newest restorable point is ${(ageMs / 1000).toFixed(1)} s old`
    : "it has no restorable point yet";
  const remedy = "check that kvorum archive run is running, and read its output";
  return ageMs > ARCHIVE_AGE_MS_MAX && ages.length > 0
    ? [{ name: "archive", verdict: "bad", detail, remedy }]
    : findingsOf("archive", [], ages.length === 0 ? null : detail);
}
