// TLS for a temporary cluster of processes, from a directory of `kvorum cert`. The saved record does not include it, so
// other commands cannot operate such a cluster.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterRecord, DatacenterRecord } from "../cluster-record.ts";

const CA_FILE = "ca.crt";

/** The record through which clients reach the cluster with TLS. */
export function withTls(record: ClusterRecord, folder: string): ClusterRecord {
  const access = { tls: { ca: readFileSync(join(folder, CA_FILE), "utf8") } };
  return { ...record, access, datacenters: record.datacenters.map((node) => ({ ...node, access: () => access })) };
}

/** What to add to the node's configuration file. */
export function tlsSettingsOf({ datacenter }: DatacenterRecord, folder: string): Readonly<Record<string, string>> {
  const stem = join(folder, datacenter);
  return { tlsCert: `${stem}.crt`, tlsKey: `${stem}.key`, tlsCa: join(folder, CA_FILE) };
}
