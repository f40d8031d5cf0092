import { NoopSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { expect, test, vi } from "vitest";
import { EntrySpans } from "./entry-spans.ts";
import { SPANS_WAITING_MAX, TRACES_PER_ENTRY_MAX } from "./limits.ts";
import { SpanClock } from "./span-clock.ts";

const PARENT = { traceId: "ab".repeat(16), spanId: "cd".repeat(8), traceFlags: 1 };

function open() {
  const processor = new NoopSpanProcessor();
  const tracer = new TracerProvider({ spanProcessors: [processor] }).getTracer("test");
  return { entries: new EntrySpans(tracer, new SpanClock()), onEnd: vi.spyOn(processor, "onEnd") };
}

test("entry spans: cover first arrival to apply, whether the trace is linked before or after", () => {
  const { entries, onEnd } = open();
  entries.follow(1, PARENT);
  entries.arrived(1, 1_000);
  entries.arrived(1, 2_000);
  entries.step("applied", 1, 4_500);
  entries.follow(1, PARENT);
  expect(onEnd.mock.calls.map(([{ duration }]) => duration[0])).toEqual([3, 3]);
});

test("entry spans: traces per entry and pending entries are bounded", () => {
  const { entries, onEnd } = open();
  const last = SPANS_WAITING_MAX + 1;
  for (let index = 1; index < last + 2 * TRACES_PER_ENTRY_MAX; index++) {
    entries.follow(Math.min(index, last), PARENT);
  }
  entries.step("applied", 1, 1);
  entries.step("applied", last, 1);
  expect(onEnd).toHaveBeenCalledTimes(TRACES_PER_ENTRY_MAX);
});
