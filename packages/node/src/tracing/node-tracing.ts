// A node's spans: `gateway …` on the node that the client called, `leader …` on the forwarding target, and `replicate`
// on every node. The gateway attaches its span to the operation, the replica passes it through, and the transport sends
// a trace note ahead of it.
import { setTimeout as delay } from "node:timers/promises";
import type { DatacenterId } from "@kvorum/base";
import { partsOfVersionstamp } from "@kvorum/keyspace";
import {
  attributesOfOperation,
  attributesOfOutcome,
  type ClientContext,
  findTraceContext,
  type Gateway,
  isSampled,
  isTimed,
  labelOfOperation,
  type Operation,
  type Outcome,
  type TraceContext,
  traceparentOf,
} from "@kvorum/kv";
import type { EntryStep, MessagePart, PeerMessage, PeerTransport, ReplicaEventName } from "@kvorum/replica";
import { isNote, messageOfNote, monotonicNowMs, type TraceNote } from "@kvorum/transport";
import { ROOT_CONTEXT, type Span, SpanKind, SpanStatusCode, type Tracer, trace } from "@opentelemetry/api";
import type { TracerProvider } from "@opentelemetry/sdk-trace";
import { VERSION } from "../version.ts";
import { EntrySpans } from "./entry-spans.ts";
import { FLUSH_MS_MAX } from "./limits.ts";
import { PendingItems } from "./pending-items.ts";
import { SpanClock } from "./span-clock.ts";
import type { Tracing, TracingParts } from "./tracing.ts";

interface OpenSpan {
  readonly span: Span;
  readonly offsetMs: number;
}

/** The forwarding node and its request id. */
type RequestKey = `${string} ${number}`;

export class NodeTracing implements Tracing {
  readonly transport: PeerTransport;
  readonly #provider: TracerProvider;
  readonly #tracer: Tracer;
  readonly #parts: TracingParts;
  readonly #clock = new SpanClock();
  readonly #announced = new PendingItems<RequestKey, TraceContext>();
  readonly #unanswered = new PendingItems<RequestKey, OpenSpan>();
  #entries: EntrySpans;

  constructor(provider: TracerProvider, parts: TracingParts) {
    this.#provider = provider;
    this.#tracer = provider.getTracer("kvorum", VERSION);
    this.#parts = parts;
    this.#entries = new EntrySpans(this.#tracer, this.#clock);
    this.transport = {
      send: (to, message) => {
        this.#sending(to, message);
        parts.transport.send(to, message);
      },
      onMessage: (handler) =>
        parts.transport.onMessage((from, message) => {
          if (isNote(message)) {
            this.#noted(from, message.note);
          } else {
            this.#received(from, message);
            handler(from, message);
          }
        }),
    };
  }

  around(gateway: Gateway): Gateway {
    return {
      submit: (operation, context, onOutcome) => {
        if (!isTimed(labelOfOperation(operation))) {
          gateway.submit(operation, context, onOutcome);
          return;
        }
        const open = this.#begin("gateway", operation, context);
        const isTraced = open.span.isRecording() || operation.trace !== undefined;
        gateway.submit(isTraced ? { ...operation, trace: open.span.spanContext() } : operation, context, (outcome) => {
          this.#end(open, outcome);
          onOutcome(outcome);
        });
      },
    };
  }

  entryStep(step: EntryStep, index: number, atMs: number): void {
    this.#entries.step(step, index, atMs);
  }

  /** A new epoch may have other entries at the same indexes. */
  event(name: ReplicaEventName): void {
    if (name === "epoch_begun") {
      this.#entries = new EntrySpans(this.#tracer, this.#clock);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const flushed = this.#provider.shutdown().catch(() => {}); // the exporter has logged the error
    await Promise.race([flushed, delay(FLUSH_MS_MAX, undefined, { ref: false })]);
  }

  #sending(to: DatacenterId, message: PeerMessage): void {
    if (message.kind === "forward_request") {
      const { operation, requestId } = message;
      if (operation.trace !== undefined && isSampled(operation.trace) && isTimed(labelOfOperation(operation))) {
        this.#tell(to, { about: "request", id: requestId, traceparent: traceparentOf(operation.trace) });
      }
    } else if (message.kind === "forward_response" && !this.#unanswered.isEmpty) {
      const open = this.#unanswered.take(`${to} ${message.requestId}`);
      if (open !== undefined) {
        this.#end(open, message.outcome);
      }
    }
  }

  #noted(from: DatacenterId, { about, id, traceparent }: TraceNote): void {
    const parent = findTraceContext(traceparent);
    if (parent !== undefined && about === "request") {
      this.#announced.put(`${from} ${id}`, parent);
    } else if (parent !== undefined) {
      this.#entries.follow(id, parent);
    }
  }

  #received(from: DatacenterId, message: PeerMessage | MessagePart): void {
    if (message.kind === "forward_request" && !this.#announced.isEmpty) {
      const { requestId, operation, clientRegion } = message;
      const parent = this.#announced.take(`${from} ${requestId}`);
      if (parent !== undefined) {
        const open = this.#begin("leader", { ...operation, trace: parent }, { clientRegion, source: "peer" });
        this.#unanswered.put(`${from} ${requestId}`, open);
      }
    } else if (message.kind === "raft" && message.message.kind === "append") {
      for (const { index } of message.message.entries) {
        this.#entries.arrived(index, monotonicNowMs());
      }
    }
  }

  #begin(place: "gateway" | "leader", operation: Operation, { clientRegion, source }: ClientContext): OpenSpan {
    const label = labelOfOperation(operation);
    const { offsetMs } = this.#clock;
    const span = this.#tracer.startSpan(
      `${place} ${label}`,
      { kind: SpanKind.SERVER, startTime: monotonicNowMs() + offsetMs },
      operation.trace === undefined ? ROOT_CONTEXT : trace.setSpanContext(ROOT_CONTEXT, operation.trace),
    );
    if (span.isRecording()) {
      span.setAttributes(attributesOfOperation(label));
      span.setAttributes({ "kvorum.client.region": clientRegion, "kvorum.client.source": source });
    }
    return { span, offsetMs };
  }

  #end({ span, offsetMs }: OpenSpan, outcome: Outcome): void {
    if (!span.isRecording()) {
      return;
    }
    span.setAttributes(attributesOfOutcome(outcome));
    if (outcome.kind === "failed") {
      span.setStatus({ code: SpanStatusCode.ERROR });
    }
    span.end(monotonicNowMs() + offsetMs);
    if (outcome.kind === "committed") {
      this.#followEverywhere(partsOfVersionstamp(outcome.versionstamp).index, span.spanContext());
    }
  }

  #followEverywhere(index: number, parent: TraceContext): void {
    if (this.#entries.wasCommittedHere(index) && this.#entries.follow(index, parent)) {
      const { members, identity } = this.#parts;
      const note: TraceNote = { about: "entry", id: index, traceparent: traceparentOf(parent) };
      for (const { datacenter } of members().filter((member) => member.datacenter !== identity.datacenter)) {
        this.#tell(datacenter, note);
      }
    }
  }

  #tell(to: DatacenterId, note: TraceNote): void {
    this.#parts.transport.send(to, messageOfNote(note));
  }
}
