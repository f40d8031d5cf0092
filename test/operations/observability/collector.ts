// Receives spans on loopback, as an OpenTelemetry collector does by OTLP over HTTP.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

type Attributes = readonly { readonly key: string; readonly value: object }[];

interface SentSpan {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: Attributes;
  readonly events?: readonly { readonly name: string }[];
  readonly status: { readonly code: number };
}

interface ResourceSpans {
  readonly resource: { readonly attributes: Attributes };
  readonly scopeSpans: readonly { readonly spans: readonly SentSpan[] }[];
}

/** `said`: the attributes of the span and of its process. */
export type CollectedSpan = SentSpan & { readonly printed: Readonly<Record<string, unknown>> };

export class Collector implements AsyncDisposable {
  /** The spans received as JSON. */
  readonly spans: CollectedSpan[] = [];
  /** Every request: its content type and its body. */
  received = "";
  readonly #server = createServer((request, response) => {
    text(request).then(
      (body) => {
        this.#take(request.headers["content-type"], body);
        response.end();
      },
      () => {}, // its sender was killed
    );
  });

  /** @returns the endpoint */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Waits for `count` spans of a trace and returns them. */
  async trace(id: string, count: number): Promise<readonly CollectedSpan[]> {
    for (;;) {
      const spans = this.spans.filter(({ traceId }) => traceId === id);
      if (spans.length >= count) {
        return spans;
      }
      await once(this.#server, "spans");
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
    await once(this.#server, "close");
  }

  #take(type: string | undefined, body: string): void {
    this.received += `${type} ${body}\n`;
    const sent: readonly ResourceSpans[] = type === "application/json" ? JSON.parse(body).resourceSpans : [];
    for (const { resource, scopeSpans } of sent) {
      for (const span of scopeSpans.flatMap(({ spans }) => spans)) {
        const printed = [...resource.attributes, ...span.attributes].map(({ key, value }) => [
          key,
          ...Object.values(value),
        ]);
        this.spans.push({ ...span, printed: Object.fromEntries(printed) });
      }
    }
    this.#server.emit("spans");
  }
}

/** One line per span, indented below its parent: name, place, events. */
export function outline(spans: readonly CollectedSpan[], parent?: string): readonly string[] {
  const lineOf = ({ name, printed, events = [] }: CollectedSpan): string =>
    [name, `@${printed["service.instance.id"] ?? "client"}`, ...events.map((event) => event.name)].join(" ");
  return spans
    .filter(({ parentSpanId }) => parentSpanId === parent)
    .sort((one, other) => lineOf(one).localeCompare(lineOf(other)))
    .flatMap((span) => [lineOf(span), ...outline(spans, span.spanId).map((line) => `  ${line}`)]);
}
