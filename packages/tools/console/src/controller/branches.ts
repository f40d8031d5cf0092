// Reports each copy of a quarantined branch, which a datacenter creates when it returns after a forced failover.
import type { Cluster } from "@kvorum/cluster";
import type { Scene } from "../protocol/scene.ts";
import type { Event } from "../protocol/update.ts";
import { TRACE_MS_MAX } from "./limits.ts";
import { responsesWithin } from "./responses-within.ts";

export class Branches {
  readonly #cluster: Cluster;
  readonly #onEvent: (event: Event) => void;
  readonly #published = new Set<string>();

  constructor(cluster: Cluster, onEvent: (event: Event) => void) {
    this.#cluster = cluster;
    this.#onEvent = onEvent;
  }

  /** Only a later epoch can have created a branch. Never rejects. */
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

const FIRST_EPOCH = 0;
