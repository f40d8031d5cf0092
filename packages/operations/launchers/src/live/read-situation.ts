// Reads the state of a live cluster that advice is based on.
import type { KvorumError } from "@kvorum/base";
import { type ClusterStatus, clusterFlagOf, linksFromStatus, needsPrimaryDown, type Situation } from "@kvorum/cluster";
import { readWanSettings } from "./active-faults.ts";
import type { ClusterRecord } from "./cluster-record.ts";
import { readStatusWithSlow } from "./cluster-status.ts";

/** @param named the value of --cluster */
export async function readSituation(
  known: ClusterRecord,
  named: string | undefined,
  { waitsForSlow = false }: { readonly waitsForSlow?: boolean } = {},
): Promise<Situation> {
  const record = known.site.reread(known); // membership may have changed
  const disconnected = await record.site.findDisconnected?.(record);
  const status = await readStatusWithSlow(record, { disconnected, waitsForSlow });
  return { ...situationOf(record, status, named), disconnected, noRoute: await findNoRoute(record, status) };
}

/** The site is asked only if no datacenter has answered. */
export async function findNoRoute(
  record: ClusterRecord,
  { datacenters }: ClusterStatus,
): Promise<KvorumError | undefined> {
  return datacenters.some(({ node }) => node !== null) ? undefined : await record.site.findNoRoute?.(record);
}

export function situationOf(record: ClusterRecord, status: ClusterStatus, named: string | undefined): Situation {
  const { topology } = record;
  const isOnHosts = record.site.kind === "hosts";
  const nodes = status.datacenters.flatMap(({ node }) => node ?? []);
  return {
    topology,
    status,
    isOnHosts,
    // Only a local process reads the saved faults when it starts. A container that Docker starts has none.
    changes: (record.site.kind === "processes" ? readWanSettings(record) : linksFromStatus(status)).active,
    needsPrimaryDown: needsPrimaryDown(nodes, topology.regions.length),
    startCommand: record.site.startCommandOf?.(record) ?? null,
    clusterFlag: clusterFlagOf(named),
  };
}
