// The `replicate` span: this datacenter's processing of a traced commit's entry.
//
// The log has no trace ids. The leader links entry and trace after responding, when a follower has done most of its
// work. So the steps of recent entries are kept, and the span is created once both the trace and the last step are
// known.

import type { TraceContext } from "@kvorum/kv";
import { EntryTraces } from "@kvorum/measurements";
import type { EntryStep } from "@kvorum/replica";
import { ROOT_CONTEXT, SpanKind, type Tracer, trace } from "@opentelemetry/api";
import { TRACES_PER_ENTRY_MAX } from "./limits.ts";
import { PendingItems } from "./pending-items.ts";
import type { SpanClock } from "./span-clock.ts";

const STEPS: readonly EntryStep[] = ["appended", "received", "flushed", "committed", "applied"];

export class EntrySpans {
  readonly #tracer: Tracer;
  readonly #clock: SpanClock;
  readonly #steps = new EntryTraces();
  readonly #unapplied = new PendingItems<number, readonly TraceContext[]>();
  #latest = { index: 0, traces: 0 };

  constructor(tracer: Tracer, clock: SpanClock) {
    this.#tracer = tracer;
    this.#clock = clock;
  }

  step(step: EntryStep, index: number, atMs: number): void {
    this.#steps.record(step, index, atMs);
    if (step === "applied") {
      for (const parent of this.#unapplied.take(index) ?? []) {
        this.#record(index, parent);
      }
    }
  }

  /** Records that an append delivered the entry, possibly not for the first time. */
  arrived(index: number, atMs: number): void {
    if (this.#steps.at(index).receivedAtMs === null) {
      this.#steps.record("received", index, atMs);
    }
  }

  wasCommittedHere(index: number): boolean {
    return this.#steps.at(index).committedAtMs !== null;
  }

  /** @returns false if the entry already has the maximum number of traces */
  follow(index: number, parent: TraceContext): boolean {
    // The responses to an entry's commits are sent consecutively.
    this.#latest = { index, traces: this.#latest.index === index ? this.#latest.traces + 1 : 1 };
    if (this.#latest.traces > TRACES_PER_ENTRY_MAX) {
      return false;
    }
    if (this.#steps.at(index).appliedAtMs === null) {
      this.#unapplied.put(index, [...(this.#unapplied.take(index) ?? []), parent].slice(0, TRACES_PER_ENTRY_MAX));
    } else {
      this.#record(index, parent);
    }
    return true;
  }

  #record(index: number, parent: TraceContext): void {
    const taken = this.#steps.at(index);
    const { offsetMs } = this.#clock;
    const events = STEPS.flatMap((step) => {
      const atMs = taken[`${step}AtMs`];
      return atMs === null ? [] : [{ step, atMs: atMs + offsetMs }];
    });
    const instantsMs = events.map(({ atMs }) => atMs);
    const span = this.#tracer.startSpan(
      "replicate",
      { kind: SpanKind.CONSUMER, startTime: Math.min(...instantsMs), attributes: { "kvorum.log.index": index } },
      trace.setSpanContext(ROOT_CONTEXT, parent),
    );
    for (const { step, atMs } of events) {
      span.addEvent(step, atMs);
    }
    span.end(Math.max(...instantsMs));
  }
}
