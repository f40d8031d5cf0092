// Each datacenter of a cluster with what its site knows of its process.
import { mustExist } from "@kvorum/base";
import type { ClusterRecord, DatacenterRecord } from "./cluster-record.ts";
import type { FoundNode } from "./site.ts";

export interface LocatedNode extends FoundNode {
  readonly node: DatacenterRecord;
}

/** In the order of the record. */
export async function locateNodes(record: ClusterRecord): Promise<readonly LocatedNode[]> {
  const found = await record.site.find(record);
  return record.datacenters.map((node, i) => ({ node, ...mustExist(found[i], node.datacenter) }));
}
