// Prometheus metrics of a node's state file, its checkpoints and its repairs.
import type { StorageStatus } from "@kvorum/replica";
import { Counter, Gauge, type Registry } from "prom-client";

export function registerStorage(registry: Registry, storage: () => StorageStatus, stateRepairs: number): void {
  const registers = [registry];
  const gauge = (name: string, help: string, read: () => number): void => {
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(read());
      },
    });
  };
  gauge("kvorum_state_size_bytes", "Size of the state file, and of a checkpoint.", () => storage().usage.sizeBytes);
  gauge("kvorum_state_in_use_bytes", "Size of the state file without free pages.", () => storage().usage.inUseBytes);
  gauge("kvorum_state_repairs", "Repairs of a corrupt state since the process started.", () => stateRepairs);
  new Counter({
    name: "kvorum_checkpoint_failures_total",
    help: "Checkpoints that did not fit on the disk.",
    registers,
    collect() {
      this.reset();
      this.inc(storage().checkpointFailures);
    },
  });
}
