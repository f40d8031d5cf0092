// Delays BroadcastChannel messages between regions as the cluster's links would, and drops them in a partition.
import { setTimeout as delay } from "node:timers/promises";
import type { Cluster } from "@kvorum/cluster";
import { createLatencyMatrix, type Topology, WanModel } from "@kvorum/wan";
import { cached } from "./cached.ts";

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
      const { oneWayMs, partitioned } = this.#conditionsOf(wan, link);
      const leftMs = sentAtMs + oneWayMs - performance.now();
      if (!partitioned) {
        await (leftMs > 0 ? delay(leftMs) : undefined);
        deliver();
      }
    });
    this.#lastDelivery.set(name, delivery);
  }

  /** The model has no links between clients, so one end is a datacenter of its region. */
  #conditionsOf(wan: WanModel, { from, to }: Link): { readonly oneWayMs: number; readonly partitioned: boolean } {
    const [source, target] = [from, to].map(
      (name) => this.#topology.regions.find(({ region }) => region === name)?.datacenters[0],
    );
    if (source === undefined && target === undefined) {
      const rttMs = wan.enabled ? (createLatencyMatrix(this.#topology).findRttMs(from, to) ?? 0) : 0;
      return { oneWayMs: rttMs / 2, partitioned: false };
    }
    return wan.link({ from: source ?? from, to: target ?? to }).conditions;
  }
}
