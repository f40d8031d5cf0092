// What forced failovers have lost: the versionstamps that left the log, and the quarantined branches that keep their writes.
import type { Cluster, ClusterNodeStatus, ClusterStatus } from "@kvorum/cluster";
import { abandonedBranches } from "@kvorum/scenario";
import type { LostRange } from "../protocol/key-version.ts";
import type { Scene } from "../protocol/scene.ts";
import type { Event } from "../protocol/update.ts";
import { TRACE_MS_MAX } from "./limits.ts";
import { responsesWithin } from "./responses-within.ts";

const FIRST_EPOCH = 0;

type Lineage = ClusterNodeStatus["lineage"];

function lastEpochOf(lineage: Lineage): number {
  return lineage.at(-1)?.epoch ?? FIRST_EPOCH;
}

export class Branches {
  readonly #cluster: Cluster;
  readonly #onEvent: (event: Event) => void;
  readonly #published = new Set<string>();
  /** The lineage that reaches the latest epoch so far. Its node may have stopped answering since. */
  #newest: Lineage = [];

  constructor(cluster: Cluster, onEvent: (event: Event) => void) {
    this.#cluster = cluster;
    this.#onEvent = onEvent;
  }

  /** Also knows of a failover that another program has forced. */
  updateLost({ datacenters }: ClusterStatus): readonly LostRange[] {
    for (const { node } of datacenters) {
      // A node's `epoch` can be ahead of its lineage.
      if (node !== null && lastEpochOf(node.lineage) > lastEpochOf(this.#newest)) {
        this.#newest = node.lineage;
      }
    }
    return abandonedBranches(this.#newest);
  }

  /** Reports each copy of a branch, which a datacenter creates when it returns in a later epoch. Never rejects. */
  async poll({ epoch, atMs }: Scene): Promise<void> {
    if (epoch <= FIRST_EPOCH) {
      return;
    }
    const { nodes, clock } = this.#cluster;
    const asked = nodes.map(async (node) => ({ datacenter: node.datacenter, branches: await node.listBranches() }));
    for (const { datacenter, branches } of await responsesWithin(asked, { clock, waitMs: TRACE_MS_MAX })) {
      for (const { id: branch, firstIndex, lastIndex } of branches) {
        const copy = `${datacenter} ${branch}`;
        if (!this.#published.has(copy)) {
          this.#published.add(copy);
          this.#onEvent({ kind: "branch_kept", atMs, datacenter, branch, entries: lastIndex - firstIndex + 1 });
        }
      }
    }
  }
}
