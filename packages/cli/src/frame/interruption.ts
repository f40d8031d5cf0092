// Handles Ctrl-C and similar signals for long-running commands. The first request aborts a signal and the command shuts
// down gracefully; a second runs the last-resort handler and exits.
//
// Unwritable output also counts as a request: `| head` has exited, or the terminal was closed.

/** Launchers, npm and the terminal each forward a Ctrl-C: signals within this time count as one. */
const INTERRUPT_REPEAT_MS = 500;

export const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** As a shell reports a process that SIGINT ended. */
export const EXIT_INTERRUPTED = 130;

/** What tests replace. */
export interface InterruptionEnvironment {
  readonly nowMs: () => number;
  readonly exit: (code: number) => void;
}

const REAL_ENVIRONMENT: InterruptionEnvironment = {
  nowMs: () => performance.now(),
  exit: (code) => process.exit(code),
};

export class Interruption implements Disposable {
  readonly #environment: InterruptionEnvironment;
  readonly #controller = new AbortController();
  #lastResort: () => void = () => {};
  #requestedAtMs = Number.NEGATIVE_INFINITY;

  constructor(environment: InterruptionEnvironment = REAL_ENVIRONMENT) {
    this.#environment = environment;
    for (const signal of SIGNALS) {
      process.on(signal, this.#onSignal);
    }
    for (const output of [process.stdout, process.stderr]) {
      output.on("error", this.#onUnread);
    }
  }

  /** Aborted by the first request. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** What a second request does before the process ends. */
  setLastResort(lastResort: () => void): void {
    this.#lastResort = lastResort;
  }

  [Symbol.dispose](): void {
    for (const output of [process.stdout, process.stderr]) {
      output.off("error", this.#onUnread);
    }
    for (const signal of SIGNALS) {
      process.off(signal, this.#onSignal);
    }
  }

  readonly #onUnread = (): void => this.#controller.abort();

  readonly #onSignal = (): void => {
    const atMs = this.#environment.nowMs();
    if (!this.#controller.signal.aborted) {
      this.#requestedAtMs = atMs;
      this.#controller.abort();
    } else if (atMs - this.#requestedAtMs > INTERRUPT_REPEAT_MS) {
      this.#lastResort();
      this.#environment.exit(EXIT_INTERRUPTED);
    }
  };
}
