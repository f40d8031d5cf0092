// The network attachments that the disconnect fault removes from containers.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { ClusterRecord } from "../cluster-record.ts";
import type { ComposeProject } from "./compose-containers.ts";

export interface Attachment {
  readonly datacenter: DatacenterId;
  readonly network: string;
}

/**
 * For a region, the network between regions; for a datacenter, also that of its region.
 * @throws KvorumError invalid_argument — no such place
 */
export function attachmentsOf(
  record: ClusterRecord,
  { project, wanNetwork }: ComposeProject,
  place: string,
): readonly Attachment[] {
  const inRegion = record.datacenters.filter(({ region }) => region === place);
  const named = record.datacenters.filter(({ datacenter }) => datacenter === place);
  const plugs = [
    ...inRegion.map(({ datacenter }) => ({ datacenter, network: wanNetwork })),
    ...named.flatMap(({ datacenter, region }) =>
      [wanNetwork, `${project}_${region}`].map((network) => ({ datacenter, network })),
    ),
  ];
  if (plugs.length === 0) {
    const places = [...new Set(record.datacenters.flatMap(({ region, datacenter }) => [region, datacenter]))];
    throw new KvorumError(
      "invalid_argument",
      `no place ${JSON.stringify(place)}; the cluster has ${places.join(", ")}`,
    );
  }
  return plugs;
}
