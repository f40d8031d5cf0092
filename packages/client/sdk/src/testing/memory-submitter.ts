// The Kv API's port over an in-memory replica. It records the operations that it is given.
import { type DatacenterId, parseClientId } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import { LinkedAbortController } from "@kvorum/runtime";
import { MemoryReplica } from "@kvorum/storage/testing";
import type { Submitter } from "../submitter.ts";

const CLOSED: Outcome = { kind: "failed", code: "closed", message: "closed", leader: null };

export class MemorySubmitter implements Submitter {
  readonly clientId = parseClientId("00112233445566778899aabbccddeeff");
  readonly connectedDatacenter: DatacenterId;
  readonly store: MemoryReplica;
  readonly operations: Operation[] = [];
  readonly #closing = new AbortController();

  constructor(store = new MemoryReplica()) {
    this.store = store;
    this.connectedDatacenter = store.member.datacenter;
  }

  async submit(operation: Operation, signal: AbortSignal = this.#closing.signal): Promise<Outcome> {
    const stopping = new LinkedAbortController(signal, this.#closing.signal);
    const stopSignal = stopping.signal;
    if (stopSignal.aborted) {
      return CLOSED;
    }
    this.operations.push(operation);
    return await new Promise<Outcome>((resolve) => {
      this.store.submit(
        operation,
        { clientRegion: this.store.member.region, isConnected: () => !stopSignal.aborted },
        resolve,
      );
      stopSignal.addEventListener("abort", () => resolve(CLOSED));
    }).finally(() => stopping.unlink());
  }

  close(): void {
    this.#closing.abort();
  }
}
