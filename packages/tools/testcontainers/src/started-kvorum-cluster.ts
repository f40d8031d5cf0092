// A running container cluster: opens clients, reports status, and injects faults.
import { rm } from "node:fs/promises";
import { type DatacenterId, KvorumError, mustExist } from "@kvorum/base";
import { awaitCaughtUp, DEFAULT_RUN, FaultCalls, requirePlace } from "@kvorum/cluster";
import { type ClusterRecord, LiveCluster, readWanSettings } from "@kvorum/launchers";
import { findLeader } from "@kvorum/replica";
import { delay } from "@kvorum/runtime";
import { type Kv, type OpenKvOptions, openKvUnredirected } from "@kvorum/sdk";
import { createLatencyMatrix, datacentersOf, type LinkChange, resolveClientRegion } from "@kvorum/wan";
import type { StartedNetwork } from "testcontainers";
import type { Claim } from "./claim.ts";
import { LEADER_TIMEOUT_MS, POLL_INTERVAL_MS } from "./limits.ts";
import { type DatacenterStatus, readDatacenterStatuses, type StartedDatacenter } from "./started-datacenter.ts";

export interface StartedKvorumClusterParts {
  /** The record used to operate the cluster. */
  readonly record: ClusterRecord;
  readonly claim: Claim;
  readonly network: StartedNetwork;
  readonly datacenters: readonly StartedDatacenter[];
}

export interface ClusterStatus {
  /** The leader of the latest term in the latest epoch among the responses; null if there is none. */
  readonly leader: DatacenterId | null;
  readonly datacenters: readonly DatacenterStatus[];
}

/** Created by KvorumCluster.start(). */
export class StartedKvorumCluster extends FaultCalls<Promise<void>> implements AsyncDisposable {
  /** In the order of the topology. */
  readonly datacenters: readonly StartedDatacenter[];
  /** The datacenters' network. A container that joins it reaches each datacenter by name, on port 7400. */
  readonly network: StartedNetwork;
  /** The access token that KV Connect clients must present. */
  readonly accessToken: string;
  readonly #cluster: LiveCluster;
  readonly #claim: Claim;

  /** @internal Use KvorumCluster.start(). */
  constructor({ record, claim, network, datacenters }: StartedKvorumClusterParts) {
    const cluster = new LiveCluster(record);
    super(cluster, async (start) => void (await start()));
    this.#cluster = cluster;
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
    resolveClientRegion(this.#cluster.topology, region);
    return await openKvUnredirected(this.target, { region, ...options });
  }

  /**
   * The KV Connect URLs of the datacenter nearest to a region, for Deno or @deno/kv. With `eventualUrl`, that
   * datacenter serves all reads, whatever consistency the program requests.
   */
  kvConnect(region: string): { readonly url: string; readonly eventualUrl: string } {
    resolveClientRegion(this.#cluster.topology, region);
    const matrix = createLatencyMatrix(this.#cluster.topology);
    const rttMsTo = ({ datacenter }: StartedDatacenter): number => matrix.settings(region, datacenter).rttMs;
    const nearest = this.datacenters.reduce((best, other) => (rttMsTo(other) < rttMsTo(best) ? other : best));
    const url = `${nearest.httpUrl}/${region}`;
    return { url, eventualUrl: `${url}/eventual` };
  }

  /** Returns a datacenter by name, with its addresses and container. */
  datacenter(name: string): StartedDatacenter {
    requirePlace(name, datacentersOf(this.#cluster.topology));
    return mustExist(
      this.datacenters.find(({ datacenter }) => datacenter === name),
      name,
    );
  }

  /** The current status of every datacenter. */
  async status(): Promise<ClusterStatus> {
    const datacenters = await readDatacenterStatuses(this.datacenters);
    const leader = findLeader(datacenters.flatMap(({ node }) => node ?? []));
    return { leader: leader?.datacenter ?? null, datacenters };
  }

  /**
   * Waits until every datacenter that is up, and whose replication is not paused, has applied all writes that were acknowledged
   * before the call.
   * @throws KvorumError deadline_exceeded — not within `withinMs` (default: 60,000, plus the longest delay); names the replicas
   */
  async caughtUp(withinMs?: number): Promise<void> {
    await awaitCaughtUp(this.#cluster, { withinMs, signal: DEFAULT_RUN.signal });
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
    return readWanSettings(this.#cluster.record).active;
  }

  /** Makes eventual reads see nothing that was committed less than `boundMs` ago. Null disables this. */
  async adversary(boundMs: number | null): Promise<void> {
    await this.#cluster.setAdversary(boundMs);
  }

  /**
   * Shuts down the datacenters of a place gracefully. Without a place, removes containers, data and network; containers that joined
   * the network must have left it.
   */
  override async stop(place?: string): Promise<void> {
    if (typeof place === "string") {
      return await super.stop(place);
    }
    await this.#cluster.close();
    await rm(this.#cluster.record.directory, { recursive: true, force: true });
    await this.#claim.removeAll();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
