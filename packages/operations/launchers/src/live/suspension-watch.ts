// Detects that this process was suspended: the machine slept, or the process was stopped, as by Ctrl-Z.
//
// A late timer alone does not tell, because a script may block the event loop. So a second thread counts the time for which it ran.
import { formatMs } from "@kvorum/base";
import type { SuspensionDetector } from "@kvorum/cluster";
import { SUSPENSION } from "../limits.ts";
import { liveClock } from "./live-clock.ts";

const COUNT_AWAKE_TIME = `
const { awakeMs, tickMs, lengthMsMin } = require("node:worker_threads").workerData;
let lastMs = Math.round(performance.now());
setInterval(() => {
  const elapsedMs = Math.round(performance.now()) - lastMs;
  lastMs += elapsedMs;
  Atomics.add(awakeMs, 0, elapsedMs < lengthMsMin ? elapsedMs : 0);
}, tickMs);`;

export class SuspensionWatch implements SuspensionDetector {
  /** Since the previous check. */
  readonly #awakeMs = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  // Without the flags and variables of this process, which may preload an application's modules.
  readonly #thread = new (process.getBuiltinModule("node:worker_threads").Worker)(COUNT_AWAKE_TIME, {
    eval: true,
    execArgv: [],
    env: {},
    workerData: { awakeMs: this.#awakeMs, ...SUSPENSION },
  });
  #checked = { atMs: liveClock.nowMs(), wallAtMs: liveClock.wallMs() };

  findSuspension(): string | null {
    const before = this.#checked;
    this.#checked = { atMs: liveClock.nowMs(), wallAtMs: liveClock.wallMs() };
    const elapsedMs = this.#checked.atMs - before.atMs;
    const stoppedMs = elapsedMs - Atomics.exchange(this.#awakeMs, 0, 0);
    // Linux stops its monotonic clock during sleep, unlike macOS and Windows.
    const skippedMs = this.#checked.wallAtMs - before.wallAtMs - elapsedMs;
    if (skippedMs >= SUSPENSION.wallStepMsMin) {
      return `this machine was suspended for ${formatMs(skippedMs)}, or its clock was set forward`;
    }
    return stoppedMs >= SUSPENSION.lengthMsMin
      ? `this command was suspended for ${formatMs(stoppedMs)}, as by sleep or Ctrl-Z`
      : null;
  }

  [Symbol.dispose](): void {
    void this.#thread.terminate(); // it holds nothing that a caller could wait for
  }
}
