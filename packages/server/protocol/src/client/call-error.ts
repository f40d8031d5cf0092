// The KvorumError for a failed gRPC call.
import { type ErrorCode, isErrorCode, KvorumError } from "@kvorum/base";
import { CODE_KEY, DETAILS_KEY } from "../metadata-keys.ts";

export interface CallFailure {
  readonly status: number;
  readonly message: string;
  readonly trailers?: Readonly<Record<string, unknown>>;
  readonly cause?: unknown;
}

/** The gRPC status codes that a client distinguishes. */
export const STATUS = {
  ok: 0,
  cancelled: 1,
  invalidArgument: 3,
  deadlineExceeded: 4,
  resourceExhausted: 8,
  unavailable: 14,
} as const;

/** For a status that did not come from a kvorum node. */
const CODE_OF_STATUS: Readonly<Record<number, ErrorCode>> = {
  [STATUS.invalidArgument]: "invalid_argument",
  [STATUS.deadlineExceeded]: "deadline_exceeded",
  [STATUS.unavailable]: "unreachable",
  [STATUS.cancelled]: "unreachable",
  [STATUS.resourceExhausted]: "resource_exhausted",
};

/** Values of an error's `details.reason`, by which callers classify a failed connection. */
export const CONNECTION_REASONS = {
  refused: "connection refused",
  plainText: "the port does not use TLS",
  untrusted: "its certificate is signed by an untrusted CA: set that CA in tls.ca or KVORUM_TLS_CA",
  closed: "it closed the connection; a forwarded port does that while its node is down, and a proxy must accept HTTP/2",
  needsTls: "it closed the connection; a node with TLS requires kvorums:// or the tls option",
} as const;

/** Maps OpenSSL and HTTP/2 connection errors to actionable messages. */
const CONNECTION_FAILURES: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, CONNECTION_REASONS.refused],
  [/wrong version number|packet length too long/, CONNECTION_REASONS.plainText],
  [/self-signed|unable to verify|unable to get/, CONNECTION_REASONS.untrusted],
  [/^Failed to connect|ECONNRESET|EPIPE|Protocol error|disconnected before secure/, CONNECTION_REASONS.closed],
];

/** @param attempt for the message: "discover at 127.0.0.1:4100" */
export function callError(failure: CallFailure, attempt: string): KvorumError {
  const { status, message, trailers = {}, cause = { code: status, details: message } } = failure;
  const code = trailers[CODE_KEY];
  if (typeof code === "string" && isErrorCode(code)) {
    return new KvorumError(code, message, { details: parseDetails(trailers[DETAILS_KEY]), cause });
  }
  const reason = status === STATUS.deadlineExceeded ? "no answer in time" : message;
  return new KvorumError(CODE_OF_STATUS[status] ?? "internal", `${attempt}: ${reason}`, { details: { reason }, cause });
}

export function closedError(attempt: string): KvorumError {
  return new KvorumError("closed", `${attempt}: the connection was closed before an answer came`);
}

export function explainConnectionFailure(message: string): string {
  return CONNECTION_FAILURES.find(([pattern]) => pattern.test(message))?.[1] ?? message;
}

function parseDetails(json: unknown): Readonly<Record<string, unknown>> {
  if (typeof json !== "string") {
    return {};
  }
  try {
    const details: unknown = JSON.parse(json);
    return typeof details === "object" && details !== null ? { ...details } : {};
  } catch {
    // A proxy may have truncated the trailer. The code alone still identifies the error.
    return {};
  }
}
