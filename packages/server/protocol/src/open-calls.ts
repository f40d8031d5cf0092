// Tracks a connection's in-flight calls to cancel them on close. Closing the channel alone would let them run to their
// deadlines and keep the process alive.

/** The cancellation interface of a gRPC call. */
interface Cancellable {
  cancel(): void;
}

/** Mutable; owned by the connection. */
export class OpenCalls {
  readonly #calls = new Set<Cancellable>();
  #closed = false;

  get closed(): boolean {
    return this.#closed;
  }

  /** The caller must `remove` the call once it ends. */
  add(call: Cancellable): void {
    this.#calls.add(call);
  }

  remove(call: Cancellable): void {
    this.#calls.delete(call);
  }

  /** Cancels all in-flight calls; callers see an ordinary cancellation. */
  close(): void {
    this.#closed = true;
    for (const call of this.#calls) {
      call.cancel();
    }
    this.#calls.clear();
  }
}
