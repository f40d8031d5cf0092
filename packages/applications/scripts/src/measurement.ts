// One stage.measure(). It takes the place of the calls that begin and end within it, unless they contradict its label.
import type { ErrorCode, Region } from "@kvorum/base";
import type { OperationKind } from "@kvorum/measurements";
import type { Call, CallSink, FailedCall } from "@kvorum/script-host";

interface Label {
  readonly region: Region;
  readonly kind: OperationKind;
  readonly intendedAtMs: number;
}

/**
 * These kinds of operation measure a long poll, which is not recorded as a call. The calls within them, such as the watched write, may
 * be of any region.
 */
const KINDS_WITHOUT_CALLS: readonly OperationKind[] = ["watch", "queueDelivery"];

export class Measurement implements CallSink {
  readonly #label: Label;
  readonly #outer: CallSink;
  /** Null once the measurement has ended. */
  #calls: Call[] | null = [];
  #started = 0;
  readonly #failedCalls: FailedCall[] = [];

  /** @param outer receives the measurement, and the calls that it does not replace */
  constructor(label: Label, outer: CallSink) {
    this.#label = label;
    this.#outer = outer;
  }

  get failedCalls(): readonly FailedCall[] {
    return this.#failedCalls;
  }

  failed(call: FailedCall): void {
    this.#failedCalls.push(call);
  }

  started(): void {
    this.#started += 1;
  }

  ended(call: Call): void {
    if (this.#calls === null) {
      this.#outer.ended(call);
    } else {
      this.#calls.push(call);
    }
  }

  /**
   * @param code why the measured function failed; null if it returned
   * @returns how the calls contradict the label; null if they do not
   */
  end(endedAtMs: number, code: ErrorCode | null): string | null {
    const calls = this.#calls;
    if (calls === null) {
      return null;
    }
    const contradiction = this.#findContradiction(calls);
    if (contradiction !== null) {
      this.cancel();
      return contradiction;
    }
    this.#calls = null;
    // A failure that the function caught is a failure all the same.
    const caught = code === null ? calls.filter((call) => call.code !== null) : [];
    for (const call of caught) {
      this.#outer.ended({ ...call, isMeasured: call.kind === this.#label.kind && this.#fits(call) });
    }
    if (caught.length === 0 || calls.some((call) => call.code === null && this.#fits(call))) {
      const { kind } = this.#label;
      this.#outer.ended({
        ...this.#label,
        levelKind: kind,
        isMeasured: true,
        endedAtMs,
        code,
        servedIn: null,
        versionstamp: null,
        place: null,
      });
    }
    return null;
  }

  /** Each call counts as what it is. @returns whether the measurement was still running */
  cancel(): boolean {
    const calls = this.#calls;
    for (const call of calls ?? []) {
      this.#outer.ended(call);
    }
    this.#calls = null;
    return calls !== null;
  }

  #findContradiction(calls: readonly Call[]): string | null {
    const { region, kind } = this.#label;
    if (this.#started === 0 || KINDS_WITHOUT_CALLS.includes(kind) || calls.some((call) => this.#fits(call))) {
      return null;
    }
    // A function that stops at a failed call may not have reached the one that its label names.
    if (calls.at(-1)?.code != null) {
      return null;
    }
    const made = [...new Set(calls.map((call) => `${call.kind} in ${call.region}`))].join(" and ");
    return `it is labelled ${kind} in ${region}, but ${made === "" ? "it returned before its calls had ended" : `it measured ${made}`}`;
  }

  #fits(call: Call): boolean {
    const { region, kind } = this.#label;
    return (
      KINDS_WITHOUT_CALLS.includes(kind) ||
      (call.region === region && (kind === "transaction" || kind === call.kind || kind === call.levelKind))
    );
  }
}
