// Classifies failed calls: a node that rejects the caller is not down.
import { KvorumError } from "@kvorum/base";
import { CONNECTION_REASONS } from "@kvorum/protocol";
import { type DatacenterRecord, speaksTls } from "./cluster-record.ts";

/** The error, if the node is running but a token or certificate was rejected. */
export function findRefusal(thrown: unknown, node: DatacenterRecord): KvorumError | undefined {
  const error = KvorumError.from(thrown);
  if (error.code === "unauthenticated" || error.code === "permission_denied") {
    return error;
  }
  // gRPC reports a failed handshake only as text.
  const reason = String(error.details.reason);
  const isHandshakeFailure = speaksTls(node)
    ? reason === CONNECTION_REASONS.plainText || reason.includes("certificate")
    : reason === CONNECTION_REASONS.needsTls;
  return node.access !== undefined && isHandshakeFailure
    ? new KvorumError(error.code, error.message, {
        details: error.details,
        remedy: 'check "tls" in the cluster file; kvorum doctor --cluster FILE has details',
      })
    : undefined;
}

/** The host refuses the connection, so no process runs. */
export function isGone(thrown: unknown): boolean {
  return KvorumError.from(thrown).details.reason === CONNECTION_REASONS.refused;
}
