// Explains the routing rule (routing-table.ts) for an error message: why each datacenter was passed over.
import type { Operation } from "@kvorum/kv";
import type { ClientClock } from "./client-clock.ts";
import type { RemoteDatacenter } from "./remote-datacenter.ts";
import { type RoutingTable, routeOf } from "./routing-table.ts";

interface Routing {
  readonly operation: Operation;
  /** Where the operation waits for its response; undefined before and between its attempts. */
  readonly target: RemoteDatacenter | undefined;
  readonly table: RoutingTable;
  readonly clock: ClientClock;
}

export function describePassedOver(datacenters: readonly RemoteDatacenter[], routing: Routing): string {
  return describeReasons(datacenters, (remote) =>
    remote === routing.target ? undefined : (reasonOfUnreachable(remote) ?? reasonOfReachable(remote, routing)),
  );
}

/** Groups datacenters by their reason, and omits those without one: "A and B (connection refused), C (…)". */
export function describeReasons(
  datacenters: readonly RemoteDatacenter[],
  reasonOf: (remote: RemoteDatacenter) => string | undefined,
): string {
  return [...Map.groupBy(datacenters, reasonOf)]
    .filter(([reason]) => reason !== undefined)
    .map(([reason, alike]) => `${alike.map(({ datacenter }) => datacenter).join(" and ")} (${reason})`)
    .join(", ");
}

/** Undefined if the client is connected to the datacenter. */
export function reasonOfUnreachable({ health: { reach, isConnected } }: RemoteDatacenter): string | undefined {
  if (reach.status === "down") {
    return String(reach.error.details.reason ?? reach.error.message);
  }
  if (reach.status === "unmeasured") {
    return "no ping was answered";
  }
  return isConnected ? undefined : "still reconnecting";
}

/** Undefined for the datacenter of the next attempt, which was not passed over. */
function reasonOfReachable(remote: RemoteDatacenter, { operation, target, table, clock }: Routing): string | undefined {
  const route = routeOf(operation);
  const chosen = table.choose(operation, clock);
  if (remote === chosen) {
    return target === undefined ? undefined : "became the first choice after the attempt was sent";
  }
  if (remote.health.leaderPath === "failed" && route !== "local" && !remote.health.hasDataFor(operation, clock)) {
    return route === "leader" ? "does not reach the leader" : "may lack the data, and does not reach the leader";
  }
  if (route === "leader" && chosen === table.leader) {
    return "not the leader";
  }
  const isNearer = chosen !== undefined && table.ranked.indexOf(remote) < table.ranked.indexOf(chosen);
  if (route !== "leader" && !isNearer) {
    return `not nearer than ${chosen?.datacenter}`;
  }
  return remote.health.leaderPath === "working"
    ? `reaches the leader no faster than ${chosen?.datacenter}`
    : "not known to reach the leader";
}
