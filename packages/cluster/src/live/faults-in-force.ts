// Which faults are in force. Beside a local cluster that is noted, for the nodes that are down. Nodes on other hosts are asked: anybody
// may have told them something, or started them anew.
import type { ClusterStatus, LinksInForce, SlowDisks } from "../cluster.ts";

/** By the node that knows most changes: one that was started anew knows none. */
export function linksFromStatus({ datacenters }: ClusterStatus): LinksInForce {
  const said = datacenters.flatMap(({ node }) => node?.runtime?.links ?? []);
  const [most] = said.toSorted((a, b) => b.active.length - a.active.length);
  return { enabled: said.some(({ enabled }) => enabled), active: most?.active ?? [] };
}

export function slowDisksFromStatus({ datacenters }: ClusterStatus): SlowDisks {
  const delays = datacenters.map(({ datacenter, node }) => [datacenter, node?.runtime?.flushDelayMs ?? 0] as const);
  return Object.fromEntries(delays.filter(([, delayMs]) => delayMs > 0));
}
