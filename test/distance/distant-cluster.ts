// A cluster of real processes at the distances of a topology. Every connection leads through a relay; either the relays delay its bytes,
// or the product's own emulated WAN delays its messages. Both take turns in one cluster, so that nothing else differs.
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type DatacenterId, mustExist, type Region } from "@kvorum/base";
import { type DatacenterRecord, findFreePorts } from "@kvorum/cluster";
import type { NodeStatus, NodeTraces } from "@kvorum/protocol";
import { type Kv, openKv } from "@kvorum/sdk";
import { createLatencyMatrix, datacentersOf, regionOf, type Topology } from "@kvorum/wan";
import { createSystemTimers } from "../../packages/transport/src/emulated-wan/alarm.ts";
import { DelayQueue } from "../../packages/transport/src/emulated-wan/delay-queue.ts";
import { DatacenterProcess } from "../chaos/datacenter-process.ts";
import { waitUntil } from "../chaos/wait-until.ts";
import { type Cable, NO_CABLE, Relay } from "./relay.ts";

/** Of an operation of a large burst, and until all datacenters are equal: five processes on two busy cores write it five times. */
const TIMEOUT_MS = 240_000;

/** Who delays. */
export type Distance = "relayed" | "emulated";

export class DistantCluster implements AsyncDisposable {
  readonly #topology: Topology;
  readonly #folder = mkdtempSync(join(tmpdir(), "kvorum-distance-"));
  readonly #queue = new DelayQueue(createSystemTimers());
  readonly #relays: { readonly relay: Relay; readonly cable: Cable }[] = [];
  #distance: Distance = "relayed";
  #places: readonly DatacenterRecord[] = [];
  #processes: readonly DatacenterProcess[] = [];

  private constructor(topology: Topology) {
    this.#topology = topology;
  }

  /** Resolves when every datacenter serves and knows the leader. */
  static async start(topology: Topology): Promise<DistantCluster> {
    const cluster = new DistantCluster(topology);
    try {
      await cluster.#start();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** A client in a region, at its distance from each datacenter. */
  async openKv(region: Region): Promise<Kv> {
    const addresses = await Promise.all(
      this.#places.map(async (place) => `${place.datacenter}=${await this.#addressFrom(region, place)}`),
    );
    return await openKv(addresses, { region, timeoutMs: TIMEOUT_MS });
  }

  /** Of these entries, at every datacenter. */
  async traceEntries(indexes: readonly number[]): Promise<readonly NodeTraces[]> {
    return await Promise.all(
      this.#processes.map((process) => process.withAdmin((admin) => admin.traceEntries(indexes))),
    );
  }

  /** From now on everything is delayed by these. */
  async setDistance(distance: Distance): Promise<void> {
    this.#distance = distance;
    const enabled = distance === "emulated";
    for (const { relay, cable } of this.#relays) {
      relay.cable = enabled ? NO_CABLE : cable;
    }
    await Promise.all(this.#processes.map((process) => process.withAdmin((admin) => admin.configureWan({ enabled }))));
  }

  /** Breaks every connection that leads through a relay, of datacenters and clients. */
  breakConnections(): void {
    for (const { relay } of this.#relays) {
      relay.breakConnections();
    }
  }

  /** Resolves with the last entry when every datacenter has applied it and all before, with the same result. */
  async untilEqual(): Promise<number> {
    let statuses: readonly (NodeStatus | undefined)[] = [];
    return await waitUntil({
      what: "all datacenters are equal",
      timeoutMs: TIMEOUT_MS,
      look: async () => {
        statuses = await Promise.all(this.#processes.map((process) => process.status()));
        const answers = statuses.filter((status) => status !== undefined);
        const states = new Set(answers.map(({ appliedIndex, stateDigest }) => `${appliedIndex} ${stateDigest}`));
        const lastIndex = Math.max(...answers.map((status) => status.lastIndex));
        const isAllThere = answers.length === this.#places.length && states.size === 1;
        return isAllThere && answers[0]?.appliedIndex === lastIndex ? lastIndex : undefined;
      },
      sayState: () =>
        statuses.map((status) => `${status?.datacenter} ${status?.appliedIndex} ${status?.stateDigest}`).join(", "),
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#processes.map((process) => process.kill()));
    await Promise.all(this.#relays.map(({ relay }) => relay[Symbol.asyncDispose]()));
    this.#queue.clear();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #start(): Promise<void> {
    const topology = this.#topology;
    const datacenters = datacentersOf(topology);
    const ports = await findFreePorts(new Array<number>(2 * datacenters.length).fill(0), "127.0.0.1");
    this.#places = datacenters.map((datacenter, i) => ({
      datacenter,
      region: regionOf(topology, datacenter),
      host: "127.0.0.1",
      grpcPort: mustExist(ports[2 * i], "a port"),
      httpPort: mustExist(ports[2 * i + 1], "a port"),
    }));
    this.#processes = await Promise.all(this.#places.map((place) => this.#createProcess(place)));
    await Promise.all(this.#processes.map((process) => process.start()));
    await this.untilEqual();
  }

  async #createProcess(node: DatacenterRecord): Promise<DatacenterProcess> {
    const { datacenter, grpcPort, httpPort } = node;
    const peers = await Promise.all(
      this.#places.map(async (place) => ({
        datacenter: place.datacenter,
        region: place.region,
        grpc: await this.#addressFrom(datacenter, place),
        http: `http://127.0.0.1:${place.httpPort}`,
      })),
    );
    const folder = join(this.#folder, datacenter);
    mkdirSync(folder);
    const settings = { cluster: "distance", topology: this.#topology, peers, grpcPort, httpPort, wanEnabled: false };
    return new DatacenterProcess({ node, folder, settings, disk: null });
  }

  /** Where a datacenter is reached from another, or from the clients of a region. */
  async #addressFrom(from: DatacenterId | Region, { datacenter, grpcPort }: DatacenterRecord): Promise<string> {
    if (from === datacenter) {
      return `127.0.0.1:${grpcPort}`;
    }
    const { rttMs, bandwidthBytesPerSecond } = createLatencyMatrix(this.#topology).figures(from, datacenter);
    const cable = { oneWayMs: rttMs / 2, bytesPerSecond: bandwidthBytesPerSecond };
    const relay = new Relay({ host: "127.0.0.1", port: grpcPort }, this.#queue);
    relay.cable = this.#distance === "relayed" ? cable : NO_CABLE;
    this.#relays.push({ relay, cable });
    return await relay.listen();
  }
}
