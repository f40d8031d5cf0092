// Operations waiting for an in-flight slot. Commits and other operations have separate FIFO queues, so that a full
// sequence window does not block reads.
import { Fifo } from "@kvorum/base";
import type { PendingOperation } from "./pending-operation.ts";

/** Operations that settle while queued (by deadline) are skipped on dequeue. */
export class OperationQueue {
  readonly #others = new Lane();
  readonly #commits = new Lane();

  get length(): number {
    return this.#others.length + this.#commits.length;
  }

  /** Bytes of keys and values in queued commits. */
  get commitBytes(): number {
    return this.#commits.sizeBytes;
  }

  push(pending: PendingOperation): void {
    const lane = pending.operation.kind === "commit" ? this.#commits : this.#others;
    lane.push(pending);
  }

  /** The next operation to send; undefined if none is eligible. */
  take(commitsMayGo: boolean): PendingOperation | undefined {
    return this.#others.take() ?? (commitsMayGo ? this.#commits.take() : undefined);
  }
}

class Lane {
  readonly #waiting = new Fifo<PendingOperation>();
  #sizeBytes = 0;

  get length(): number {
    return this.#waiting.length;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  push(pending: PendingOperation): void {
    this.#waiting.push(pending);
    this.#sizeBytes += pending.sizeBytes;
  }

  take(): PendingOperation | undefined {
    for (let next = this.#waiting.take(); next !== undefined; next = this.#waiting.take()) {
      this.#sizeBytes -= next.sizeBytes;
      if (next.status === "queued") {
        return next;
      }
    }
    return undefined;
  }
}
