// A running container cluster: opens clients, reports status, and injects faults.
import { rm } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import {
  type ClusterRecord,
  catchUpNode,
  configureAdversary,
  configureDisks,
  configureWan,
  type LinkDirection,
  linkFault,
  readSlowDisks,
} from "@kvorum/cluster";
import { type Kv, type OpenKvOptions, openKv } from "@kvorum/sdk";
import { clientRegionsOf, createLatencyMatrix, type LinkChange, type Topology, type WanChange } from "@kvorum/wan";
import type { StartedNetwork } from "testcontainers";
import type { Claim } from "./claim.ts";
import { type ClusterStatus, readClusterStatus } from "./cluster-status.ts";
import { LEADER_TIMEOUT_MS, POLL_INTERVAL_MS } from "./limits.ts";
import type { StartedDatacenter } from "./started-datacenter.ts";

export interface StartedKvorumClusterParts {
  /** The record used to operate the cluster. */
  readonly record: ClusterRecord;
  readonly claim: Claim;
  readonly network: StartedNetwork;
  readonly datacenters: readonly StartedDatacenter[];
}

/**
 * A place is the name of a region or a datacenter. Methods that take one throw KvorumError invalid_argument if it is
 * not in the topology, or if the engine rejects the action (e.g. pausing a paused container).
 */
export class StartedKvorumCluster implements AsyncDisposable {
  /** In the order of the topology. */
  readonly datacenters: readonly StartedDatacenter[];
  /** The datacenters' network. A container that joins it reaches each datacenter by name, on port 7400. */
  readonly network: StartedNetwork;
  /** The access token that KV Connect clients must present. */
  readonly accessToken: string;
  readonly #topology: Topology;
  /** The record used to operate the cluster. */
  readonly #record: ClusterRecord;
  readonly #claim: Claim;
  #linkChanges: readonly LinkChange[] = [];

  /** @internal Use KvorumCluster.start(). */
  constructor({ record, claim, network, datacenters }: StartedKvorumClusterParts) {
    this.#topology = record.topology;
    this.#record = record;
    this.accessToken = record.accessToken ?? "";
    this.#claim = claim;
    this.network = network;
    this.datacenters = datacenters;
  }

  /** The openKv() target that reaches every datacenter from this machine, including from a test's subprocess. */
  get target(): string {
    return this.datacenters.map(({ datacenter, grpcAddress }) => `${datacenter}=${grpcAddress}`).join(",");
  }

  /**
   * Opens a client in a region, which need not have a datacenter. The caller must close it.
   * @throws KvorumError unreachable — no datacenter responds in time
   */
  async client(region: string, options: OpenKvOptions = {}): Promise<Kv> {
    this.#requirePlace(region, clientRegionsOf(this.#topology));
    return await openKv(this.target, { region, ...options });
  }

  /**
   * The KV Connect URLs of the datacenter nearest to a region, for Deno or @deno/kv. With `eventualUrl`, that
   * datacenter serves all reads, whatever consistency the program requests.
   */
  kvConnect(region: string): { readonly url: string; readonly eventualUrl: string } {
    this.#requirePlace(region, clientRegionsOf(this.#topology));
    const matrix = createLatencyMatrix(this.#topology);
    const rttMsTo = ({ datacenter }: StartedDatacenter): number => matrix.settings(region, datacenter).rttMs;
    const nearest = this.datacenters.reduce((best, other) => (rttMsTo(other) < rttMsTo(best) ? other : best));
    const url = `${nearest.httpUrl}/${region}`;
    return { url, eventualUrl: `${url}/eventual` };
  }

  /** Returns a datacenter by name, with its addresses and container. */
  datacenter(name: string): StartedDatacenter {
    this.#requirePlace(name, this.#names());
    const found = this.datacenters.find(({ datacenter }) => datacenter === name);
    if (found === undefined) {
      throw new KvorumError("invariant_broken", `${name} is in the topology but has no container`);
    }
    return found;
  }

  /** The current status of every datacenter. */
  status(): Promise<ClusterStatus> {
    return readClusterStatus(this.datacenters);
  }

  /**
   * The current leader; waits for an election if there is none.
   * @throws KvorumError no_leader — none was elected within 15 s
   */
  async leader(): Promise<DatacenterId> {
    const giveUpAtMs = performance.now() + LEADER_TIMEOUT_MS;
    for (;;) {
      const { leader } = await this.status();
      if (leader !== null) {
        return leader;
      }
      if (performance.now() > giveUpAtMs) {
        throw new KvorumError("no_leader", `no datacenter of the cluster leads after ${LEADER_TIMEOUT_MS} ms`);
      }
      await delay(POLL_INTERVAL_MS);
    }
  }

  /** All active link changes. */
  get linkChanges(): readonly LinkChange[] {
    return this.#linkChanges;
  }

  /** Partitions two places from each other; without `b`, `a` from everything outside it. */
  async partition(a: string, b?: string | null, options?: LinkDirection): Promise<void> {
    await this.#changeLinks(linkFault("partition", [a, b], options));
  }

  /** Partitions a place from the rest of the cluster. Links within a region, including its clients', are unaffected. */
  async isolate(place: string): Promise<void> {
    await this.partition(place);
  }

  /** Sets the round-trip time in ms between two places, or between one and everything outside it. */
  async slow(a: string, b: string | null, options: number | { readonly rttMs: number }): Promise<void> {
    await this.#changeLinks(linkFault("slow", [a, b], options));
  }

  /** Sets packet loss (0 to 100 percent) between two places, or between one and everything outside it. */
  async loss(
    a: string,
    b: string | null,
    options: number | (LinkDirection & { readonly percent: number }),
  ): Promise<void> {
    await this.#changeLinks(linkFault("loss", [a, b], options));
  }

  /** Limits the bandwidth in bytes per second between two places, or between one and everything outside it. */
  async bandwidth(
    a: string,
    b: string | null,
    options: number | (LinkDirection & { readonly bytesPerSecond: number }),
  ): Promise<void> {
    await this.#changeLinks(linkFault("bandwidth", [a, b], options));
  }

  /** Adds this delay in ms to every flush at a place, across restarts; null removes it. */
  async slowDisk(place: string, flushMs: number | null): Promise<void> {
    await configureDisks(
      this.#record,
      this.#datacentersAt(place).map(({ datacenter }) => datacenter),
      flushMs ?? 0,
    );
  }

  /** Makes eventual reads see nothing that was committed less than `boundMs` ago. Null disables this. */
  async adversary(boundMs: number | null): Promise<void> {
    await configureAdversary(this.#record, boundMs);
  }

  /** Removes the link and disk faults of a place, or all of them. With `other` it heals only the links between the two. */
  async heal(place?: string, other?: string): Promise<void> {
    await (place === undefined
      ? this.#configureWan({ healAll: true })
      : this.#changeLinks({ from: place, to: other ?? null, bothWays: true, heal: true }));
    const slowed = other === undefined ? readSlowDisks(this.#record) : {};
    for (const { datacenter, region } of this.datacenters) {
      if (datacenter in slowed && [undefined, datacenter, region].some((name) => name === place)) {
        await this.slowDisk(datacenter, null);
      }
    }
  }

  /** Pauses the datacenters of a place: their connections stay open, but they do not respond. */
  async pause(place: string): Promise<void> {
    await this.#forEachAt(place, (it) => it.pause());
  }

  /** Resumes paused datacenters. */
  async resume(place: string): Promise<void> {
    await this.#forEachAt(place, async (it) => {
      await it.resume();
      await catchUpNode(this.#record, it.datacenter);
    });
  }

  /** Kills the datacenters of a place, as a power failure would; their disks are kept. */
  async kill(place: string): Promise<void> {
    await this.#forEachAt(place, (it) => it.kill());
  }

  /** Restarts the datacenters of a place at the same addresses, gracefully if they are running; resolves once they respond. */
  async restart(place: string): Promise<void> {
    await this.#forEachAt(place, async (it) => {
      await it.restart();
      await catchUpNode(this.#record, it.datacenter);
    });
  }

  /** Kills the datacenters of a place, erases their disks and restarts them; resolves once they respond. */
  async wipe(place: string): Promise<void> {
    await this.#forEachAt(place, async (it) => {
      await it.wipe();
      await catchUpNode(this.#record, it.datacenter);
    });
  }

  /** Disconnects the datacenters of a place from the peers' Docker network; clients on this machine can still reach them. */
  async disconnect(place: string): Promise<void> {
    await this.#forEachAt(place, (it) => it.disconnect());
  }

  /** Reconnects disconnected datacenters. */
  async reconnect(place: string): Promise<void> {
    await this.#forEachAt(place, (it) => it.reconnect());
  }

  /**
   * Shuts down the datacenters of a place gracefully. Without a place, removes containers, data and network; containers that joined
   * the network must have left it.
   */
  async stop(place?: string): Promise<void> {
    if (typeof place === "string") {
      return await this.#forEachAt(place, (it) => it.stop());
    }
    await rm(this.#record.directory, { recursive: true, force: true });
    await this.#claim.removeAll();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #changeLinks(change: LinkChange): Promise<void> {
    const places = [...this.#names(), ...clientRegionsOf(this.#topology)];
    this.#requirePlace(change.from, places);
    this.#requirePlace(change.to ?? change.from, places);
    await this.#configureWan({ changes: [change] });
  }

  /** Sends the change to every running datacenter; the others get it when they return. */
  async #configureWan(change: WanChange): Promise<void> {
    this.#linkChanges = (await configureWan(this.#record, change)).active;
  }

  async #forEachAt(place: string, action: (datacenter: StartedDatacenter) => Promise<void>): Promise<void> {
    await Promise.all(this.#datacentersAt(place).map(action));
  }

  #datacentersAt(place: string): readonly StartedDatacenter[] {
    this.#requirePlace(place, [...this.#names(), ...this.#topology.regions.map(({ region }) => region)]);
    return this.datacenters.filter(({ datacenter, region }) => datacenter === place || region === place);
  }

  #names(): readonly string[] {
    return this.datacenters.map(({ datacenter }) => datacenter);
  }

  #requirePlace(name: string, places: readonly string[]): void {
    if (!places.includes(name)) {
      throw new KvorumError("invalid_argument", `no ${JSON.stringify(name)} here; there are ${places.join(", ")}`);
    }
  }
}
