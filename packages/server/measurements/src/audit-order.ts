// The sort order of an audit's examples.
import type { AuditExample } from "@kvorum/protocol";

/** Violations before merely stale reads, then the staler read first. */
export function byWeight(one: AuditExample, other: AuditExample): number {
  return Number(one.kind === "stale") - Number(other.kind === "stale") || other.stalenessMs - one.stalenessMs;
}
