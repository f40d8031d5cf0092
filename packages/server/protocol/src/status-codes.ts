// Converts KvorumError to and from gRPC status. Generic gRPC clients act on the status. The exact code and its details
// are sent in trailing metadata (`kvorum-code`, and `kvorum-details` as JSON) for kvorum's clients.

import { Metadata, type ServiceError, type StatusObject, status } from "@grpc/grpc-js";
import { type ErrorCode, KvorumError } from "@kvorum/base";
import { callError, explainConnectionFailure } from "./client/call-error.ts";
import { CODE_KEY, DETAILS_KEY } from "./metadata-keys.ts";

const LAST_ERROR =
  /^No connection established\. Last error: (?:Error[^:]*: )?(?<reason>.+?)(?: \(\d{4}-[^)]*\))?\. Resolution note/s;
/** Status messages are sent in HTTP/2 trailers, which most peers limit to 16 KiB in total. */
const MESSAGE_CHARACTERS_MAX = 1_000;

/**
 * A node sends UNAVAILABLE only if the call had no effect, and ABORTED if a commit's outcome is unknown. gRPC libraries and proxies
 * report UNAVAILABLE themselves when a connection breaks; a client tells the two apart by `kvorum-code`.
 */
const STATUS_OF_CODE = {
  invalid_argument: status.INVALID_ARGUMENT,
  invalid_config: status.INVALID_ARGUMENT,
  unauthenticated: status.UNAUTHENTICATED,
  permission_denied: status.PERMISSION_DENIED,
  not_leader: status.UNAVAILABLE,
  no_leader: status.UNAVAILABLE,
  deadline_exceeded: status.DEADLINE_EXCEEDED,
  outcome_unknown: status.ABORTED,
  unreachable: status.UNAVAILABLE,
  resource_exhausted: status.RESOURCE_EXHAUSTED,
  region_fenced: status.UNAVAILABLE,
  change_in_flight: status.FAILED_PRECONDITION,
  bookmark_lost: status.FAILED_PRECONDITION,
  epoch_refused: status.FAILED_PRECONDITION,
  replica_diverged: status.UNAVAILABLE,
  history_mismatch: status.FAILED_PRECONDITION,
  sequence_reused: status.FAILED_PRECONDITION,
  shutting_down: status.UNAVAILABLE,
  closed: status.FAILED_PRECONDITION,
  function_failed: status.FAILED_PRECONDITION,
  expectation_failed: status.FAILED_PRECONDITION,
  cluster_not_found: status.FAILED_PRECONDITION,
  port_busy: status.FAILED_PRECONDITION,
  data_mismatch: status.FAILED_PRECONDITION,
  data_locked: status.FAILED_PRECONDITION,
  data_corrupt: status.DATA_LOSS,
  disk_full: status.RESOURCE_EXHAUSTED,
  disk_failed: status.INTERNAL,
  internal: status.INTERNAL,
  invariant_broken: status.INTERNAL,
} as const satisfies Record<ErrorCode, status>;

/** The gRPC status for `error`. */
export function errorToStatus(error: KvorumError): StatusObject {
  const metadata = new Metadata();
  metadata.set(CODE_KEY, error.code);
  if (Object.keys(error.details).length > 0) {
    metadata.set(DETAILS_KEY, toAscii(JSON.stringify(error.details)));
  }
  return { code: STATUS_OF_CODE[error.code], details: error.message.slice(0, MESSAGE_CHARACTERS_MAX), metadata };
}

/**
 * The error for a failed call.
 * @param attempt what was tried, for the message: "discover at 127.0.0.1:4100"
 */
export function errorFromStatus(error: unknown, attempt: string): KvorumError {
  if (!isServiceError(error)) {
    return KvorumError.from(error);
  }
  const lastError = error.details.includes("ECONNREFUSED")
    ? error.details
    : LAST_ERROR.exec(error.details)?.groups?.reason;
  const message = lastError === undefined ? error.details : explainConnectionFailure(lastError);
  return callError({ status: error.code, message, trailers: error.metadata.getMap(), cause: error }, attempt);
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && "metadata" in error && error.metadata instanceof Metadata;
}

/** Metadata values are printable ASCII; JSON may escape everything else. */
function toAscii(json: string): string {
  return json.replace(/[^\x20-\x7e]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
