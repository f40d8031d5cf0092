// Decides how a play's calls count. Each is an operation, unless the script says what a region's operations are, with measure() or
// with a function workload. Other calls, such as those that store data, would dilute their results. So those count as operations
// only if they fail, and stay out of the latencies that the play measures.

import type { Region } from "@kvorum/base";
import type { Recording, RunRecorder } from "@kvorum/scenario/internals";
import { RegionRecorder } from "@kvorum/scenario/internals";
import type { Call, CallSink } from "@kvorum/script-host";

export class PlayCalls implements CallSink {
  /** For progress reports: the calls that have not entered the metrics yet. */
  readonly provisional = new Map<Region, RegionRecorder>();
  readonly #recorder: RunRecorder;
  readonly #hasFunctionsIn: (region: Region) => boolean;
  /** The kinds that the play measured in a recorded phase. */
  readonly #measured = new Map<Region, Set<Recording["kind"]>>();
  /** They enter the metrics at the end, since a play may begin to measure at any time. */
  readonly #unmeasured: Recording[] = [];

  constructor(recorder: RunRecorder, hasFunctionsIn: (region: Region) => boolean) {
    this.#recorder = recorder;
    this.#hasFunctionsIn = hasFunctionsIn;
  }

  ended({ region, kind, intendedAtMs, endedAtMs, code, isMeasured }: Call): void {
    const isOperation = isMeasured || code !== null || !this.#hasFunctionsIn(region);
    const recording: Recording = { region, kind, intendedAtMs, endedAtMs, code, operations: isOperation ? 1 : 0 };
    this.#recorder.addToSeries(recording);
    if (!this.#recorder.isRecorded(intendedAtMs)) {
      return;
    }
    if (!isMeasured) {
      const soFar = this.provisional.getOrInsertComputed(region, () => new RegionRecorder(region));
      soFar.recordLatency(kind, endedAtMs - intendedAtMs, code !== null);
      soFar.countOperation(code, recording.operations);
      this.#unmeasured.push(recording);
    } else {
      this.#measured.getOrInsertComputed(region, () => new Set<Recording["kind"]>()).add(kind);
      this.#recorder.addToMetrics(recording);
    }
  }

  /** Call it after the play's last call. */
  finish(): void {
    for (const call of this.#unmeasured.splice(0)) {
      const measured = this.#measured.get(call.region);
      this.#recorder.addToMetrics({
        ...call,
        kind: measured?.has(call.kind) ? null : call.kind,
        operations: measured !== undefined && call.code === null ? 0 : call.operations,
      });
    }
  }
}
