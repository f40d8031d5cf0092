// Prometheus metrics of a node's state file, its checkpoints, its repairs and its archive.
import type { StorageStatus } from "@kvorum/replica";
import type { Registry } from "prom-client";
import { MS_PER_SECOND } from "./duration-buckets.ts";
import { registerCounter, registerGauge } from "./scraped.ts";

export function registerStorage(
  registry: Registry,
  storage: () => StorageStatus,
  { stateRepairs, archive }: { readonly stateRepairs: number; readonly archive: { readonly ageMs: number } },
): void {
  registerGauge(
    registry,
    "kvorum_archive_age_seconds",
    "Time since the archive's newest restorable point. Infinite if it has none, and 0 without an archiver.",
    () => archive.ageMs / MS_PER_SECOND,
  );
  registerGauge(
    registry,
    "kvorum_state_size_bytes",
    "Size of the state file, and of a checkpoint.",
    () => storage().usage.sizeBytes,
  );
  registerGauge(
    registry,
    "kvorum_state_in_use_bytes",
    "Size of the state file without free pages.",
    () => storage().usage.inUseBytes,
  );
  registerGauge(
    registry,
    "kvorum_state_repairs",
    "Repairs of a corrupt state since the process started.",
    () => stateRepairs,
  );
  registerCounter(
    registry,
    "kvorum_checkpoint_failures_total",
    "Checkpoints that did not fit on the disk.",
    () => storage().checkpointFailures,
  );
}
