// Serializes log writes, since the log store accepts one append at a time. A role has at most one write in flight, but
// epoch promises and role changes also write, and queue here.
import type { LogBase } from "@kvorum/raft";
import type { LogAppend, LogStore } from "../ports/log-store.ts";

export class SerialLog {
  readonly #log: LogStore;
  #last: Promise<void> = Promise.resolve();
  #pending = 0;

  constructor(log: LogStore) {
    this.#log = log;
  }

  /** Whether nothing is in flight. */
  get isIdle(): boolean {
    return this.#pending === 0;
  }

  /**
   * Resolves once the append is durable, after all earlier writes.
   * @param append called when it reaches the head of the queue, so it may depend on earlier writes
   */
  append(append: () => LogAppend): Promise<void> {
    return this.#serialize(() => this.#log.append(append()));
  }

  reset(base: LogBase, change: Parameters<LogStore["reset"]>[1]): Promise<void> {
    return this.#serialize(() => this.#log.reset(base, change));
  }

  /** Starts at once if nothing is in flight, so a write to an idle log costs no loop iteration. */
  #serialize(write: () => Promise<void>): Promise<void> {
    const started = this.#pending === 0 ? write() : this.#last.then(write);
    this.#pending += 1;
    const done = (): void => {
      this.#pending -= 1;
    };
    this.#last = started.then(done, done);
    return started;
  }
}
