// Fetches a node's status, with errors that name the datacenter.
import { KvorumError } from "@kvorum/base";
import type { ClusterNode } from "@kvorum/cluster";

/** @throws KvorumError the node's error, with the datacenter's name instead of its address */
export async function statusOf(node: ClusterNode): ReturnType<ClusterNode["status"]> {
  try {
    return await node.status();
  } catch (cause) {
    const { code, message } = KvorumError.from(cause);
    const isRefused = code === "unauthenticated" || code === "permission_denied";
    const what = isRefused ? `refuses: ${message}` : `does not answer (${code})`;
    throw new KvorumError(code, `${node.datacenter} ${what}`, { cause });
  }
}
