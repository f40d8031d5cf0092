// Which datacenters can reach each other under the current link faults.
import type { DatacenterId, Region } from "@kvorum/base";
import { WanModel } from "@kvorum/wan";
import type { ClusterStatus } from "../cluster.ts";
import type { Situation } from "./situation.ts";

export class Reachability {
  readonly #model: WanModel;
  readonly #status: ClusterStatus;
  readonly #running: readonly DatacenterId[];

  constructor({ topology, changes, status, isOnHosts = false }: Situation) {
    this.#model = new WanModel({ topology, seed: 0, enabled: true });
    this.#model.configure({ changes });
    this.#status = status;
    // A process on another host is known to run only if it responds.
    this.#running = status.datacenters
      .filter(({ process, node }) => process === "running" && (node !== null || !isOnHosts))
      .map(({ datacenter }) => datacenter);
  }

  /** Whether a region's clients, or a node, can reach `datacenter`, directly or through another running node. */
  leads(from: Region | DatacenterId, datacenter: DatacenterId): boolean {
    return (
      this.isOpen(from, datacenter) ||
      this.#running.some((other) => this.isOpen(from, other) && this.isOpen(other, datacenter))
    );
  }

  /** Regions with a running datacenter that clients in `region` can reach, nearest first. */
  livingFrom(region: Region): readonly Region[] {
    const reached = this.#running.filter((datacenter) => this.isOpen(region, datacenter));
    const nearest = reached.toSorted((a, b) => this.#rttMs(region, a) - this.#rttMs(region, b));
    return [...new Set(nearest.map((datacenter) => this.#regionOf(datacenter)))];
  }

  /** Both directions: the response has to get back. */
  isOpen(a: string, b: string): boolean {
    const isCut = (from: string, to: string): boolean => this.#model.link({ from, to }).conditions.partitioned;
    return a === b || !(isCut(a, b) || isCut(b, a));
  }

  #rttMs(from: string, to: string): number {
    return this.#model.networkRttMs({ from, to });
  }

  #regionOf(datacenter: DatacenterId): Region {
    const found = this.#status.datacenters.find((candidate) => candidate.datacenter === datacenter);
    return found?.region ?? this.#status.primaryRegion;
  }
}
