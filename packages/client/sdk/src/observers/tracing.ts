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
import type { KvCall, KvObserver, SendOperation } from "./observer.ts";

const API = Symbol.for("opentelemetry.js.api.1");
const CLIENT: SpanKind.CLIENT = 2;
const ERROR: SpanStatusCode.ERROR = 2;

const shared: typeof globalThis & { readonly [API]?: { readonly trace?: TracerProvider } } = globalThis;

/** The span is a child of the active one, and covers all retries. */
export const TRACING: KvObserver = { needsFrames: false, roundTrip };

function roundTrip(operation: Operation, _call: KvCall, send: SendOperation): Promise<Outcome> {
  const provider = shared[API]?.trace;
  if (provider === undefined || !isTimed(labelOfOperation(operation))) {
    return send(operation);
  }
  const label = labelOfOperation(operation);
  const span = provider
    .getTracer("kvorum")
    .startSpan(label, { kind: CLIENT, attributes: attributesOfOperation(label) });
  // An unsampled span is propagated too, or the node would start its own trace.
  return send({ ...operation, trace: span.spanContext() }).then((outcome) => {
    span.setAttributes(attributesOfOutcome(outcome));
    if (outcome.kind === "failed") {
      span.setStatus({ code: ERROR });
    }
    span.end();
    return outcome;
  });
}
