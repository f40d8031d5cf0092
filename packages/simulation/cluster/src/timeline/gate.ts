// Gates all input to a process: open normally, held while it is paused, and dropped once it is dead.
//
// A paused process (long GC, SIGSTOP, stalled hypervisor) misses nothing. Its timers and messages are delivered on
// resume, all at once and in due order.
import type { Clock, PeerTransport } from "@kvorum/replica";

export class Gate {
  readonly #soon: (callback: () => void) => void;
  #state: "open" | "shut" | "gone" = "open";
  #waiting: (() => void)[] = [];

  /** @param soon runs each held callback in its own loop iteration */
  constructor(soon: (callback: () => void) => void) {
    this.#soon = soon;
  }

  get isShut(): boolean {
    return this.#state === "shut";
  }

  /** Runs `callback` now, on resume if the process is paused, or never if it is dead. */
  enter(callback: () => void): void {
    if (this.#state === "open") {
      callback();
    } else if (this.#state === "shut") {
      this.#waiting.push(callback);
    }
  }

  shut(): void {
    if (this.#state === "open") {
      this.#state = "shut";
    }
  }

  open(): void {
    if (this.#state !== "shut") {
      return;
    }
    this.#state = "open";
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const callback of waiting) {
      this.#soon(() => this.enter(callback));
    }
  }

  /** The process is dead: held and future callbacks are dropped. */
  close(): void {
    this.#state = "gone";
    this.#waiting = [];
  }
}

/** The clock as seen by a process behind the gate. */
export function clockBehind(gate: Gate, clock: Clock): Clock {
  return {
    now: () => clock.now(),
    wallNow: () => clock.wallNow(),
    callAt: (at, callback) => {
      let isCancelled = false;
      const cancel = clock.callAt(at, () => gate.enter(() => isCancelled || callback()));
      return () => {
        isCancelled = true; // it may have fired while the process was paused
        cancel();
      };
    },
    callSoon: (callback) => clock.callSoon(() => gate.enter(callback)),
  };
}

/** Sends are not gated, since a paused process runs no code that could send. */
export function transportBehind(gate: Gate, transport: PeerTransport): PeerTransport {
  return {
    send: (to, message) => transport.send(to, message),
    onMessage: (handler) => transport.onMessage((from, message) => gate.enter(() => handler(from, message))),
  };
}
