// An operation's parent span, and its text form: the `traceparent` of W3C Trace Context.

/** Has the shape of OpenTelemetry's SpanContext. */
export interface TraceContext {
  /** 32 hex digits. */
  readonly traceId: string;
  /** 16 hex digits. */
  readonly spanId: string;
  /** One byte. Its lowest bit is the sampled flag. */
  readonly traceFlags: number;
  /** The span belongs to another process. */
  readonly isRemote?: boolean;
}

const TRACEPARENT = /^(?!ff)([\da-f]{2})-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(-.*)?$/;

/** A malformed header is ignored, so that tracing never fails an operation. Versions after 00 may have more fields. */
export function findTraceContext(traceparent: string | undefined): TraceContext | undefined {
  const [, version, traceId = "", spanId = "", flags = "", more] = TRACEPARENT.exec(traceparent ?? "") ?? [];
  if (version === undefined || (version === "00" && more !== undefined)) {
    return undefined;
  }
  return { traceId, spanId, traceFlags: Number.parseInt(flags, 16), isRemote: true };
}

export function traceparentOf({ traceId, spanId, traceFlags }: TraceContext): string {
  return `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
}

export function isSampled({ traceFlags }: TraceContext): boolean {
  return (traceFlags & 1) === 1;
}
