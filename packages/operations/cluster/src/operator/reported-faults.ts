// The injected link and disk faults that the nodes report.
import type { ClusterStatus, LinksInForce, SlowDisks } from "../cluster.ts";

export function linksFromStatus({ datacenters }: ClusterStatus): LinksInForce {
  return mergeReportedLinks(datacenters.flatMap(({ node }) => node?.runtime?.links ?? []));
}

export function slowDisksFromStatus({ datacenters }: ClusterStatus): SlowDisks {
  return withoutHealthy(datacenters.map(({ datacenter, node }) => [datacenter, node?.runtime?.flushDelayMs ?? 0]));
}

/** Uses the node that reports the most changes: a restarted one has lost the earlier ones. */
export function mergeReportedLinks(reported: readonly LinksInForce[]): LinksInForce {
  const [most] = reported.toSorted((a, b) => b.active.length - a.active.length);
  return { enabled: reported.some(({ enabled }) => enabled), active: most?.active ?? [] };
}

export function withoutHealthy(delays: readonly (readonly [datacenter: string, delayMs: number])[]): SlowDisks {
  return Object.fromEntries(delays.filter(([, delayMs]) => delayMs > 0));
}
