// Ends a live run whose runner or datacenters were suspended. It gets no report: its latencies, failures and faults would describe the pause.
import { formatMs, KvorumError } from "@kvorum/base";
import type { Cluster, SuspensionDetector } from "@kvorum/cluster";
import { SCHEDULING_SAMPLE_INTERVAL_MS } from "@kvorum/measurements";

/** A node's clock that moves by this much against the runner's between two journal pages was suspended, in ms. Drift is far less. */
const CLOCK_JUMP_MS_MIN = 1_000;

import type { ReplicaRecord } from "../recording/replica-record.ts";

export function suspendedRunError(cause: string): KvorumError {
  return new KvorumError("deadline_exceeded", `the run has no results: ${cause}`, {
    details: { reason: "suspended" },
    remedy: "run it again and keep the machine awake, or use --on sim, which a pause does not affect",
  });
}

export class SuspensionGuard implements Disposable {
  readonly #detector: SuspensionDetector | undefined;
  readonly #replicas: readonly ReplicaRecord[];
  readonly #disposed = new AbortController();
  #cause: string | null = null;

  constructor(cluster: Cluster, replicas: readonly ReplicaRecord[], onSuspended: () => void) {
    this.#detector = cluster.watchSuspension?.();
    this.#replicas = replicas;
    if (this.#detector !== undefined) {
      void this.#poll(cluster, onSuspended); // never rejects, and ends at disposal
    }
  }

  /** @throws KvorumError deadline_exceeded — the run has been suspended */
  check(): void {
    const cause = this.#findCause();
    if (cause !== null) {
      throw suspendedRunError(cause);
    }
  }

  [Symbol.dispose](): void {
    this.#disposed.abort();
    this.#detector?.[Symbol.dispose]();
  }

  async #poll({ clock }: Cluster, onSuspended: () => void): Promise<void> {
    const { signal } = this.#disposed;
    while (!signal.aborted) {
      if (this.#findCause() !== null) {
        return onSuspended();
      }
      await clock.sleepUntil(clock.nowMs() + SCHEDULING_SAMPLE_INTERVAL_MS, signal);
    }
  }

  #findCause(): string | null {
    this.#cause ??= this.#detector?.findSuspension() ?? this.#findClockJump();
    return this.#cause;
  }

  #findClockJump(): string | null {
    const replica = this.#replicas.find(({ clockJumpMs }) => clockJumpMs >= CLOCK_JUMP_MS_MIN);
    return replica === undefined
      ? null
      : `the clock of ${replica.datacenter} jumped by ${formatMs(replica.clockJumpMs)} against this machine's, as when a virtual machine is suspended`;
  }
}
