// Prometheus metrics of a node's state file, its checkpoints and its repairs.
import type { StorageStatus } from "@kvorum/replica";
import type { Registry } from "prom-client";
import { registerCounter, registerGauge } from "./scraped.ts";

export function registerStorage(registry: Registry, storage: () => StorageStatus, stateRepairs: number): void {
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
