// The queue jobs that end together if one of them ends its process. Their listeners share this, so that an isolated message runs beside
// no job of another listenQueue() either.
import { assert } from "@kvorum/base";
import type { Delivery } from "@kvorum/kv";
import { onAbort } from "./on-abort.ts";

export class JobIsolation {
  readonly #running = new Set<Delivery>();
  readonly #onChange = new Set<() => void>();
  #isActive = false;

  /** Whether an isolated message is running, or waiting for the running jobs. No other job may start. */
  get isActive(): boolean {
    return this.#isActive;
  }

  get hasRunningJobs(): boolean {
    return this.#running.size > 0;
  }

  isRunning(delivery: Delivery): boolean {
    return this.#running.has(delivery);
  }

  begin(): void {
    assert(!this.#isActive, "one message is isolated at a time");
    this.#isActive = true;
  }

  end(): void {
    this.#isActive = false;
    this.#notify();
  }

  jobStarted(delivery: Delivery): void {
    this.#running.add(delivery);
  }

  jobEnded(delivery: Delivery): void {
    this.#running.delete(delivery);
    this.#notify();
  }

  /** Resolves when a job or the isolation ends, or when the signal is aborted. */
  async nextChange(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#onChange.add(resolve);
    const unsubscribe = onAbort(signal, resolve);
    await promise;
    unsubscribe();
    this.#onChange.delete(resolve);
  }

  #notify(): void {
    for (const resolve of this.#onChange) {
      resolve();
    }
  }
}
