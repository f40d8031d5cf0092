// How a node of the cluster is, or which one it is that does not say.
import { KvorumError } from "@kvorum/base";
import type { ClusterNode } from "@kvorum/cluster";

/** @throws KvorumError as the node's own, by the name of the datacenter: an address tells nobody anything */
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
