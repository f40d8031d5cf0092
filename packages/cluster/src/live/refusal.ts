// Why a call failed, as far as an operator must tell it apart: a node that turns the caller away is not down.
import { KvorumError } from "@kvorum/base";
import { type DatacenterRecord, speaksTls } from "./cluster-record.ts";

/** The error, if the node is there and a token or a certificate is what is wrong. */
export function findRefusal(thrown: unknown, node: DatacenterRecord): KvorumError | undefined {
  const error = KvorumError.from(thrown);
  if (error.code === "unauthenticated" || error.code === "permission_denied") {
    return error;
  }
  // gRPC has only words for a failed handshake. A port mapping without a container behind it hangs up too.
  const sign = speaksTls(node) ? /certificate|no TLS/ : /hung up/;
  return node.access !== undefined && sign.test(String(error.details.reason))
    ? new KvorumError(error.code, error.message, {
        details: error.details,
        remedy: 'look at "tls" in the cluster file; kvorum doctor --cluster FILE says more',
      })
    : undefined;
}

/** Its host answers and nothing listens there: no process runs. */
export function isGone(thrown: unknown): boolean {
  return KvorumError.from(thrown).details.reason === "connection refused";
}
