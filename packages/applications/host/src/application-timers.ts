// An application's setTimeout and setInterval on a virtual clock.
import { AsyncLocalStorage } from "node:async_hooks";
import { TIMER_DELAY_MS_MAX } from "./limits.ts";

/** The virtual time that an iteration of the event loop takes. If it took none, a loop that polls the clock would never end. */
const IMMEDIATE_DELAY_MS = 0.01;

/** What applications use of Node's Timeout and Immediate. */
export interface Timer {
  ref(): Timer;
  unref(): Timer;
  hasRef(): boolean;
  refresh(): Timer;
  close(): Timer;
  [Symbol.dispose](): void;
  [Symbol.toPrimitive](): number;
}

/** Calls back after a delay of virtual time, and returns a function that cancels that. */
type CallAfter = (delayMs: number, callback: () => void, timer: Timer) => () => void;

/** Negative, so that no real timer has the same id. */
let lastId = 0;

/** @param timer a timer or its id, as passed to clearTimeout */
export function isVirtualTimer(timer: unknown): boolean {
  return Number(timer) < 0;
}

export class ApplicationTimers {
  readonly #callAfter: CallAfter;
  readonly #onChange: (() => void) | undefined;
  readonly #pending = new Map<number, () => void>();

  /** @param onChange called when a timer is started, cleared, referenced or unreferenced */
  constructor(callAfter: CallAfter, onChange?: () => void) {
    this.#callAfter = callAfter;
    this.#onChange = onChange;
  }

  start(kind: "timeout" | "interval" | "immediate", callback: () => void, requestedMs: number): Timer {
    const id = --lastId;
    const wholeMs = requestedMs >= 1 && requestedMs <= TIMER_DELAY_MS_MAX ? Math.trunc(requestedMs) : 1;
    const delayMs = kind === "immediate" ? IMMEDIATE_DELAY_MS : wholeMs;
    /** As in Node, a timer that has fired can be refreshed, and one that was cleared cannot. */
    let hasFired = false;
    let hasRef = true;
    const setRef = (value: boolean): Timer => {
      hasRef = value;
      this.#onChange?.();
      return timer;
    };
    const fire = AsyncLocalStorage.bind(() => {
      if (this.clear(id)) {
        hasFired = kind === "timeout";
        if (kind === "interval") {
          refresh();
        }
        callback();
      }
    });
    const refresh = (): Timer => {
      this.#pending.get(id)?.();
      this.#pending.set(id, this.#callAfter(delayMs, fire, timer));
      return setRef(hasRef);
    };
    const timer: Timer = {
      ref: () => setRef(true),
      unref: () => setRef(false),
      hasRef: () => hasRef,
      refresh: () => {
        const isActive = hasFired || this.#pending.has(id);
        hasFired = false;
        return isActive ? refresh() : timer;
      },
      close: () => {
        this.clear(id);
        return timer;
      },
      [Symbol.dispose]: () => void this.clear(id),
      [Symbol.toPrimitive]: () => id,
    };
    return refresh();
  }

  /** Whether that timer was pending here. */
  clear(id: number): boolean {
    this.#pending.get(id)?.();
    const wasPending = this.#pending.delete(id);
    this.#onChange?.();
    return wasPending;
  }
}
