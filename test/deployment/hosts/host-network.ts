// The hosts of a topology and their network. As in a cloud, each host's public address is not on the host itself. It is
// in the tests' namespace, where a relay delays every byte by the distance from the caller.
import { once } from "node:events";
import { createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { assert, mustExist } from "@kvorum/base";
import { createLatencyMatrix, datacentersOf, type Topology } from "@kvorum/wan";
import { createSystemTimers } from "../../../packages/server/transport/src/emulated-wan/alarm.ts";
import { DelayQueue } from "../../../packages/server/transport/src/emulated-wan/delay-queue.ts";
import type { Distance } from "../../replication/distance/distant-cluster.ts";
import { NO_CABLE, RELAYED_SOCKETS, Relay } from "../../replication/distance/relay.ts";
import { configure, Host } from "./host.ts";

export const PORTS = { grpcPort: 7400, httpPort: 8400 } as const;

interface Way {
  /** A datacenter or a client's region; null for the operator, who has no delay to any host. */
  readonly from: string | null;
  readonly to: string;
  readonly relay: Relay;
}

export class HostNetwork implements AsyncDisposable {
  readonly #topology: Topology;
  readonly #names: readonly string[];
  readonly #hosts = new Map<string, Host>();
  readonly #ways = new Map<string, Way>();
  readonly #queue = new DelayQueue(createSystemTimers());
  readonly #opened = new AsyncDisposableStack();
  #hostsMade = 0;
  #distance: Distance = "relayed";
  #cutOff: readonly string[] = [];

  private constructor(topology: Topology) {
    this.#topology = topology;
    this.#names = datacentersOf(topology);
  }

  static async create(topology: Topology): Promise<HostNetwork> {
    assert(
      Object.keys(networkInterfaces()).every((name) => name === "lo"),
      "the tests have a network of their own: npm run test:hosts",
    );
    const network = new HostNetwork(topology);
    for (const datacenter of network.#names) {
      configure([], [`address add ${network.publicAddressOf(datacenter)}/32 dev lo`]);
      await network.giveNewHost(datacenter);
      await Promise.all(Object.values(PORTS).map((port) => network.#listen(datacenter, port)));
    }
    return network;
  }

  publicAddressOf(datacenter: string): string {
    return `10.78.0.${this.#names.indexOf(datacenter) + 1}`;
  }

  hostOf(datacenter: string): Host {
    return mustExist(this.#hosts.get(datacenter), `the host of ${datacenter}`);
  }

  /** Moves the datacenter's public address to a new host. */
  async giveNewHost(datacenter: string): Promise<void> {
    this.#hostsMade += 1;
    this.#hosts.set(datacenter, this.#opened.use(await Host.create(this.#hostsMade)));
  }

  /** The addresses for a client in this region. Call once per region. */
  addressesFrom(region: string): Promise<readonly string[]> {
    return Promise.all(
      this.#names.map(async (to) => `${to}=${await this.#relayOf(region, to, PORTS.grpcPort).listen()}`),
    );
  }

  /** `emulated`: the relays delay nothing. */
  setDistance(distance: Distance): void {
    this.#distance = distance;
    this.#layCables();
  }

  /** Partitions these places from all others. An empty list heals the partition. */
  cutOff(places: readonly string[]): void {
    this.#cutOff = places;
    this.#layCables();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#opened.disposeAsync();
    this.#queue.clear();
  }

  async #listen(to: string, port: number): Promise<void> {
    const server = createServer(RELAYED_SOCKETS, (socket) => {
      const from = this.#names.find((name) => this.hostOf(name).address === socket.remoteAddress) ?? null;
      this.#relayOf(from, to, port).connect(socket);
    });
    await once(this.#opened.use(server).listen(port, this.publicAddressOf(to)), "listening");
  }

  #relayOf(from: string | null, to: string, port: number): Relay {
    const host = this.hostOf(to).address;
    const name = `${from} ${host}:${port}`;
    const way = this.#ways.get(name) ?? { from, to, relay: this.#opened.use(new Relay({ host, port }, this.#queue)) };
    this.#ways.set(name, way);
    this.#layCables();
    return way.relay;
  }

  #layCables(): void {
    const matrix = createLatencyMatrix(this.#topology);
    for (const { from, to, relay } of this.#ways.values()) {
      if (from === null) {
        continue;
      }
      const { rttMs, bandwidthBytesPerSecond } = matrix.settings(from, to);
      relay.cable =
        this.#distance === "relayed" ? { oneWayMs: rttMs / 2, bytesPerSecond: bandwidthBytesPerSecond } : NO_CABLE;
      const isCut = this.#cutOff.includes(from) !== this.#cutOff.includes(to);
      if (relay.isCut && !isCut) {
        relay.breakConnections();
      }
      relay.isCut = isCut;
    }
  }
}
