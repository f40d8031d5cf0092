// Tells a cluster that was restored or created again from one that is merely down, or has a single wrong node.
import { KvorumError } from "@kvorum/base";
import type { HistoryPin } from "./history-pin.ts";
import type { RemoteDatacenter } from "./remote-datacenter.ts";

type Replacement =
  /** The client's choice of a history is not final, or a datacenter has not been examined. */
  | { readonly kind: "inconclusive" }
  | { readonly kind: "not_replaced" }
  | { readonly kind: "replaced"; readonly error: KvorumError };

/**
 * A client's history is replaced, and cannot be expected to serve again, if a majority of its voters has another history, or if none of its
 * nodes responds while another history has a leader.
 */
export function checkReplacement(datacenters: readonly RemoteDatacenter[], pin: HistoryPin): Replacement {
  if (!pin.isFinal || datacenters.some(({ finding }) => finding.kind === "unknown")) {
    return { kind: "inconclusive" };
  }
  const own = datacenters.flatMap(({ finding }) => (finding.kind === "own" ? [finding] : []));
  const others = datacenters.flatMap(({ datacenter, voter, finding }) =>
    finding.kind === "other" ? [{ datacenter, voter, ...finding }] : [],
  );
  // The client's list of voters may predate a failover, and a learner may still name a leader that was replaced.
  const isLed = own.some(({ leader }) => leader !== null && !others.some(({ datacenter }) => datacenter === leader));
  const hasLostVoters =
    2 * others.filter(({ voter }) => voter).length > datacenters.filter(({ voter }) => voter).length;
  const isSuperseded = own.length === 0 && others.some(({ leader }) => leader !== null);
  if (isLed || !(hasLostVoters || isSuperseded)) {
    return { kind: "not_replaced" };
  }
  const found = [...Map.groupBy(others, ({ history }) => history)]
    .map(([history, nodes]) => `history ${history} at ${nodes.map(({ datacenter }) => datacenter).join(", ")}`)
    .join(" and ");
  const text = `this client has used history ${pin.id}, and found ${found}`;
  const message = `the cluster was restored or created again: ${text}; open a new client`;
  return { kind: "replaced", error: new KvorumError("history_mismatch", message) };
}
