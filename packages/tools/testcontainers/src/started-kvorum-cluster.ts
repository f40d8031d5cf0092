// A running container cluster: opens clients, reports status, and injects faults.
import { rm } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { type ClusterRecord, catchUpNode, configureWan } from "@kvorum/cluster";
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

  /** Partitions two places in both directions, or one place from all others. Links within a region are unaffected. */
  partition(a: string, b?: string): Promise<void> {
    return this.#changeLinks({ from: a, to: b ?? null, bothWays: true, partitioned: true });
  }

  /** Sets the round-trip time between two places, in ms. */
  slow(a: string, b: string, rttMs: number): Promise<void> {
    return this.#changeLinks({ from: a, to: b, bothWays: true, rttMs });
  }

  /** Removes the link faults of a place, or all link faults. */
  heal(place?: string): Promise<void> {
    return place === undefined
      ? this.#configureWan({ healAll: true })
      : this.#changeLinks({ from: place, to: null, bothWays: true, heal: true });
  }

  /** Pauses a datacenter: its connections stay open, but it does not respond. */
  async pause(datacenter: string): Promise<void> {
    await this.datacenter(datacenter).pause();
  }

  /** Resumes a paused datacenter. */
  async resume(datacenter: string): Promise<void> {
    const resumed = this.datacenter(datacenter);
    await resumed.resume();
    await this.#catchUpWan(resumed);
  }

  /** Kills a datacenter, as a power failure would; its disk is kept. */
  async kill(datacenter: string): Promise<void> {
    await this.datacenter(datacenter).kill();
  }

  /**
   * Restarts a datacenter, shutting it down gracefully first if it is running; resolves once it responds. Its addresses
   * are unchanged.
   */
  async restart(datacenter: string): Promise<void> {
    const restarted = this.datacenter(datacenter);
    await restarted.restart();
    await this.#catchUpWan(restarted);
  }

  /** Kills a datacenter, erases its disk and restarts it; resolves once it responds. It catches up from its peers. */
  async wipe(datacenter: string): Promise<void> {
    const wiped = this.datacenter(datacenter);
    await wiped.wipe();
    await this.#catchUpWan(wiped);
  }

  /** Disconnects a datacenter from the peers' Docker network; clients on this machine can still reach it. */
  async disconnect(datacenter: string): Promise<void> {
    await this.datacenter(datacenter).disconnect();
  }

  /** Reconnects a disconnected datacenter. */
  async reconnect(datacenter: string): Promise<void> {
    await this.datacenter(datacenter).reconnect();
  }

  /** Removes containers, data and network. Containers that joined the network must have left it. */
  async stop(): Promise<void> {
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

  async #catchUpWan({ datacenter }: StartedDatacenter): Promise<void> {
    await catchUpNode(this.#record, datacenter);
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
