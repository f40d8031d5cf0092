// Flushes a file that needs no flush yet, so that few of its pages are dirty. Otherwise the kernel writes gigabytes at once, and the
// log's flushes on the same disk wait behind them for seconds.
import { BACKGROUND_FLUSH_BYTES } from "../limits.ts";

export class BackgroundFlush {
  readonly #flush: () => Promise<void>;
  #unflushedBytes = 0;
  #state:
    | { readonly kind: "idle" }
    | { readonly kind: "flushing"; readonly done: Promise<void> }
    | { readonly kind: "failed"; readonly error: unknown } = { kind: "idle" };

  constructor(flush: () => Promise<void>) {
    this.#flush = flush;
  }

  /** Starts a flush if one is due and none is in flight. */
  wrote(bytes: number): void {
    this.#unflushedBytes += bytes;
    if (this.#unflushedBytes >= BACKGROUND_FLUSH_BYTES && this.#state.kind === "idle") {
      this.#unflushedBytes = 0;
      const done = this.#flush().then(
        () => {
          this.#state = { kind: "idle" };
        },
        (error: unknown) => {
          this.#state = { kind: "failed", error };
        },
      );
      this.#state = { kind: "flushing", done };
    }
  }

  /** The kernel reports a write error only once, so a later flush would succeed although pages were lost. */
  throwIfFailed(): void {
    if (this.#state.kind === "failed") {
      throw this.#state.error;
    }
  }

  /** Resolves when no flush is in flight. Never rejects. */
  async settle(): Promise<void> {
    if (this.#state.kind === "flushing") {
      await this.#state.done;
    }
  }
}
