// What a tool provides so that its virtual time does not overtake an application's real work.

export interface RealWork {
  /** The function that started it. */
  readonly name: string;
  /** `fetch` waits for another program, whose time a user would notice. `local` uses a file or another resource of this machine. */
  readonly kind: "computation" | "local" | "fetch";
  /** Of a `fetch`: settles the result without waiting for the body, which may have no end. */
  readonly release?: () => void;
  /** A worker may be in an endless loop. The same object is tracked again after each of the worker's events. */
  readonly mayBeEndless?: boolean;
}

export interface RealWorkTracker {
  /** Runs `work` with the real clock, and without tracking what the runtime calls in turn. */
  outside<T>(work: () => T): T;
  /**
   * No timeout may overtake the work. A tool may stop waiting for a `fetch`, whose server may need virtual time, by `work.release`.
   * @returns a promise with the result of `result`
   */
  track<T>(work: RealWork, result: Promise<T>): Promise<T>;
  /** The caller has started work that virtual time does not wait for, such as a message to a socket. Its end may be unknown. */
  noteUntracked?(name: string, isOver?: () => boolean): void;
}
