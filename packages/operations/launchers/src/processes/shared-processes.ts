// Datacenters that share a process. The pid files are the only record of that, so each start of a cluster may choose again.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { ClusterRecord, DatacenterRecord } from "../live/cluster-record.ts";
import { findProcess } from "./cluster-processes.ts";

export interface ProcessSharing {
  /** How many processes the datacenters share. Absent: each has its own. */
  readonly processes?: number | undefined;
  /** These get a process each, in addition. */
  readonly unshared?: readonly DatacenterId[];
}

/** The groups are of about equal size, and keep the order of `nodes`: those of a region exchange the most messages. */
export function planProcesses(
  nodes: readonly DatacenterRecord[],
  { processes = nodes.length, unshared = [] }: ProcessSharing,
): readonly (readonly DatacenterRecord[])[] {
  const sharing = nodes.filter(({ datacenter }) => !unshared.includes(datacenter));
  const groupOf = (node: DatacenterRecord): unknown =>
    sharing.includes(node) ? Math.ceil(((sharing.indexOf(node) + 1) * processes) / sharing.length) : node;
  return [...Map.groupBy(nodes, groupOf).values()];
}

/** The datacenters of each running or paused process, in the order of the record. */
export function groupByProcess(record: ClusterRecord): readonly (readonly DatacenterId[])[] {
  const groups = Map.groupBy(
    record.datacenters.map(({ datacenter }) => datacenter),
    (datacenter) => {
      const { pid, state } = findProcess(record, datacenter);
      return state === "gone" ? null : pid;
    },
  );
  groups.delete(null);
  return [...groups.values()];
}

/** The datacenters of each process that has several. Null unless the cluster consists of local processes. */
export function findSharedProcesses(record: ClusterRecord): readonly (readonly DatacenterId[])[] | null {
  return record.site.kind === "processes" ? groupByProcess(record).filter((group) => group.length > 1) : null;
}

/**
 * A signal reaches every datacenter of a process.
 * @param action a verb, such as "kill"
 * @throws KvorumError invalid_argument — one of the datacenters shares its process
 */
export function requireOwnProcesses(record: ClusterRecord, datacenters: readonly DatacenterId[], action: string): void {
  for (const group of findSharedProcesses(record) ?? []) {
    const shared = datacenters.find((datacenter) => group.includes(datacenter));
    if (shared !== undefined) {
      const others = group.filter((datacenter) => datacenter !== shared).join(", ");
      // The remedy is in the message, which is all that a report keeps of a failed fault.
      throw new KvorumError(
        "invalid_argument",
        `cannot ${action} ${shared}: it shares its process with ${others}; start the cluster with --processes ${record.datacenters.length}`,
      );
    }
  }
}
