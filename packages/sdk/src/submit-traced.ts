// A span for each operation of a program that has set up OpenTelemetry. Any other program pays one look-up.
//
// The provider is taken from where all copies of @opentelemetry/api 1.x share it. To import the library would cost every program
// 30 ms at its start, and it would ignore a provider that an earlier minor version has registered.
import {
  attributesOfOperation,
  attributesOfOutcome,
  isTimed,
  labelOfOperation,
  type Operation,
  type Outcome,
} from "@kvorum/kv";
import type { SpanKind, SpanStatusCode, TracerProvider } from "@opentelemetry/api";
import type { Submitter } from "./submitter.ts";

const API = Symbol.for("opentelemetry.js.api.1");
const CLIENT: SpanKind.CLIENT = 2;
const ERROR: SpanStatusCode.ERROR = 2;

const shared: typeof globalThis & { readonly [API]?: { readonly trace?: TracerProvider } } = globalThis;

/** As `submitter.submit`. The span is a child of the active one, and lasts over all retries. */
export function submitTraced(submitter: Submitter, operation: Operation, signal?: AbortSignal): Promise<Outcome> {
  const provider = shared[API]?.trace;
  if (provider === undefined || !isTimed(labelOfOperation(operation))) {
    return submitter.submit(operation, signal);
  }
  const label = labelOfOperation(operation);
  const span = provider
    .getTracer("kvorum")
    .startSpan(label, { kind: CLIENT, attributes: attributesOfOperation(label) });
  // One that is not sampled travels too, or the node would begin a trace of its own.
  return submitter.submit({ ...operation, trace: span.spanContext() }, signal).then((outcome) => {
    span.setAttributes(attributesOfOutcome(outcome));
    if (outcome.kind === "failed") {
      span.setStatus({ code: ERROR });
    }
    span.end();
    return outcome;
  });
}
