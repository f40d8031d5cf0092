// Summarizes a failover for a run's report.
import { versionstampToHex } from "@kvorum/keyspace";
import type { Failover } from "../cluster.ts";
import type { FaultEffect } from "../faults/fault-controls.ts";

export function failedOver({ epoch, lost }: Pick<Failover, "epoch" | "lost">): FaultEffect {
  if (lost === null) {
    return { kind: "failed-over", epoch, certificate: null };
  }
  const { entries, commits, bytes, oldestAgeMs, spanMs, versionstamps } = lost;
  const certificate = {
    entries,
    commits,
    bytes,
    oldestAgeMs,
    spanMs,
    versionstamps: versionstamps.map(versionstampToHex),
  };
  return { kind: "failed-over", epoch, certificate };
}
