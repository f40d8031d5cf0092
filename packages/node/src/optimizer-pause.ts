// Pauses V8's optimizing compilers while a run measures a process that is mostly idle. At a light load, functions keep reaching their
// thresholds for minutes, and each node compiles them on the cores for which the measured operations wait.
import { performance } from "node:perf_hooks";
import { setOptimizing } from "@kvorum/runtime";

/** How often a pause of the optimizer is reconsidered, in ms: several observations. */
const OPTIMIZER_PAUSE_CHECK_MS = 1_000;

export class OptimizerPause {
  readonly #setOptimizing: (isOn: boolean) => void;
  readonly #readLoop: () => { readonly active: number; readonly idle: number };
  #timer: NodeJS.Timeout | undefined;
  #isExtended = false;

  constructor(set = setOptimizing, readLoop = () => performance.eventLoopUtilization()) {
    this.#setOptimizing = set;
    this.#readLoop = readLoop;
  }

  /** The pause ends when the calls do. It is suspended while the process is busy. */
  extend(): void {
    this.#isExtended = true;
    if (this.#timer !== undefined) {
      return;
    }
    this.#setOptimizing(false);
    let before = this.#readLoop();
    this.#timer = setInterval(() => {
      const now = this.#readLoop();
      // Waiting for a core counts as active, so the processes of a saturated machine are busy too.
      const isBusy = now.active - before.active > now.idle - before.idle;
      before = now;
      this.#setOptimizing(isBusy || !this.#isExtended);
      if (!this.#isExtended) {
        clearInterval(this.#timer);
        this.#timer = undefined;
      }
      this.#isExtended = false;
    }, OPTIMIZER_PAUSE_CHECK_MS).unref();
  }
}

/** V8's flags belong to the process, which several datacenters may share. */
export const optimizerPause: OptimizerPause = new OptimizerPause();
