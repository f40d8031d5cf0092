// Delays BroadcastChannel messages between regions as the cluster's links would, and drops them in a partition.
import { setTimeout as delay } from "node:timers/promises";
import type { Cluster } from "@kvorum/cluster";
import { conditionsBetween, type Topology, WanModel } from "@kvorum/wan";
import { cached } from "./cached.ts";
import { CLUSTER_STATE_AGE_MS_MAX } from "./limits.ts";

interface Link {
  readonly from: string;
  readonly to: string;
}

export class BroadcastRelay {
  readonly #topology: Topology;
  readonly #wan: () => Promise<WanModel>;
  /** Keeps the messages of a link in order. */
  readonly #lastDelivery = new Map<string, Promise<void>>();

  constructor(cluster: Pick<Cluster, "topology" | "links">) {
    const wan = new WanModel({ topology: cluster.topology, seed: 1, enabled: true });
    this.#topology = cluster.topology;
    this.#wan = cached(() =>
      cluster
        .links()
        .then(({ enabled, active }) => wan.configure({ healAll: true, enabled, changes: active }))
        // The last known faults stay in force while the current ones cannot be read.
        .catch(() => {})
        .then(() => wan),
    );
  }

  send(link: Link, deliver: () => void): void {
    const sentAtMs = performance.now();
    const name = `${link.from}>${link.to}`;
    const delivery = Promise.all([this.#wan(), this.#lastDelivery.get(name)]).then(async ([wan]) => {
      const conditions = (): ReturnType<typeof conditionsBetween> => conditionsBetween(wan, this.#topology, link);
      const leftMs = (): number => sentAtMs + conditions().oneWayMs - performance.now();
      if (conditions().partitioned) {
        return;
      }
      // A slow link may be healed meanwhile.
      while (leftMs() > CLUSTER_STATE_AGE_MS_MAX) {
        await delay(CLUSTER_STATE_AGE_MS_MAX);
        await this.#wan();
      }
      await (leftMs() > 0 ? delay(leftMs()) : undefined);
      deliver();
    });
    this.#lastDelivery.set(name, delivery);
  }
}
