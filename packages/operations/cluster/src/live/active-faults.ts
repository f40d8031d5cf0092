// The active faults. A local cluster saves them for nodes that are down. Remote nodes are queried, since another
// operator may have changed or restarted them.
import type { ClusterStatus, LinksInForce, SlowDisks } from "../cluster.ts";

export function linksFromStatus({ datacenters }: ClusterStatus): LinksInForce {
  return mergeReportedLinks(datacenters.flatMap(({ node }) => node?.runtime?.links ?? []));
}

/** Uses the node that reports the most changes: a restarted one has lost the earlier ones. */
export function mergeReportedLinks(reported: readonly LinksInForce[]): LinksInForce {
  const [most] = reported.toSorted((a, b) => b.active.length - a.active.length);
  return { enabled: reported.some(({ enabled }) => enabled), active: most?.active ?? [] };
}

export function slowDisksFromStatus({ datacenters }: ClusterStatus): SlowDisks {
  const delays = datacenters.map(({ datacenter, node }) => [datacenter, node?.runtime?.flushDelayMs ?? 0] as const);
  return Object.fromEntries(delays.filter(([, delayMs]) => delayMs > 0));
}
