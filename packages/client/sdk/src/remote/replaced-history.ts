// Tells a cluster that was restored or created again from one that is merely down, or has a single wrong node.
import { KvorumError } from "@kvorum/base";
import type { RemoteDatacenter } from "./remote-datacenter.ts";

/**
 * The error for a client whose history cannot be expected to serve again: a majority of its voters has another history, or none of its
 * nodes responds while another history has a leader. Null if neither is the case, and undefined while a datacenter has not been examined.
 */
export function findReplacement(
  datacenters: readonly RemoteDatacenter[],
  ownHistory: string,
): KvorumError | null | undefined {
  if (datacenters.some(({ finding }) => finding.kind === "unknown")) {
    return undefined;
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
    return null;
  }
  const found = [...Map.groupBy(others, ({ history }) => history)]
    .map(([history, nodes]) => `history ${history} at ${nodes.map(({ datacenter }) => datacenter).join(", ")}`)
    .join(" and ");
  const text = `this client has used history ${ownHistory}, and found ${found}`;
  return new KvorumError("history_mismatch", `the cluster was restored or created again: ${text}; open a new client`);
}
