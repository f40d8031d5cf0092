// What a client knows about its cluster: the datacenters, the leader, and the routing table that follows from them. It makes no calls.
import type { ClientId, DatacenterId, Region } from "@kvorum/base";
import type { ClusterView, DatacenterAddress, Pong } from "@kvorum/protocol";
import type { Discovery, DiscoveryOptions } from "./discovery.ts";
import { HistoryPin } from "./history-pin.ts";
import type { ClientPlace } from "./ranking.ts";
import { RemoteDatacenter } from "./remote-datacenter.ts";
import { RoutingTable } from "./routing-table.ts";

export interface KnownClusterOptions
  extends Pick<DiscoveryOptions, "seeds" | "addresses" | "connect" | "clientRegion"> {
  readonly clientId: ClientId;
  /** Called for every response to a ping from a node of the client's history. */
  readonly onPong: (from: RemoteDatacenter, pong: Pong) => void;
}

export class KnownCluster {
  readonly pin = new HistoryPin();
  readonly place: ClientPlace;
  /** Set after a failure, or when a response names an unknown datacenter. The next discovery clears it. */
  needsDiscovery = false;
  readonly #options: KnownClusterOptions;
  readonly #datacenters: RemoteDatacenter[];
  #leader: DatacenterId | null;
  /** The region of the last known leader, where the next one is looked for first. */
  #primaryRegion: Region;
  #table: RoutingTable;
  #changed = Promise.withResolvers<void>();

  /** @param discovery where `view` came from; null if the client did not discover it */
  constructor(options: KnownClusterOptions, view: ClusterView, discovery: Discovery | null) {
    this.#options = options;
    this.pin.observe(view, { mayReplace: true });
    this.#datacenters = view.datacenters.map((address) => this.#datacenterFrom(address, discovery));
    const { clientId, clientRegion } = options;
    const isColocated = clientRegion === null && view.emulatesWan === true;
    const named = isColocated ? this.#datacenters.find(({ named }) => named) : undefined;
    this.place = { clientId, region: named?.region ?? clientRegion, isColocated };
    this.#primaryRegion = view.primaryRegion;
    this.#leader = view.leader;
    this.#table = this.#createTable();
  }

  /** Removed datacenters stay in the list as unreachable. */
  get datacenters(): readonly RemoteDatacenter[] {
    return this.#datacenters;
  }

  /** The last reported leader; null if unknown. */
  get leader(): DatacenterId | null {
    return this.#leader;
  }

  get table(): RoutingTable {
    return this.#table;
  }

  /** The nearest reachable datacenter, or null. */
  get nearest(): RemoteDatacenter | null {
    return this.#table.ranked[0] ?? null;
  }

  /** Resolves at the next `rank` that finds a reachable datacenter. */
  whenChanged(): Promise<void> {
    return this.#changed.promise;
  }

  /** Builds the table again. It must follow every change of a datacenter's reach. */
  rank(): void {
    this.#table = this.#createTable();
    if (this.nearest !== null) {
      this.#changed.resolve();
      this.#changed = Promise.withResolvers();
    }
  }

  /** Only the datacenter that gets the leader's operations is believed: another may be cut off, and name a former leader. */
  takeLeaderHint(from: RemoteDatacenter, leader: DatacenterId | null): void {
    if (leader !== null && from === this.#table.chooseForLeader()) {
      this.#setLeader(leader);
    }
  }

  /** Records the leader that has served a strong read. */
  confirmLeader(leader: DatacenterId): void {
    this.#setLeader(leader);
    this.#table.leader?.health.recordLeaderReached();
  }

  /** @param onAdded called for each datacenter that was unknown */
  mergeView(from: RemoteDatacenter, view: ClusterView, onAdded: (added: RemoteDatacenter) => void): void {
    for (const remote of this.#datacenters) {
      remote.voter = view.datacenters.some(({ datacenter, voter }) => datacenter === remote.datacenter && voter);
    }
    const known = new Set(this.#datacenters.map(({ datacenter }) => datacenter));
    for (const address of view.datacenters.filter(({ datacenter }) => !known.has(datacenter))) {
      const added = this.#datacenterFrom(address, null);
      this.#datacenters.push(added);
      onAdded(added);
    }
    this.takeLeaderHint(from, view.leader);
    if (this.#leader === null) {
      this.#primaryRegion = view.primaryRegion;
    }
    this.rank();
  }

  #setLeader(leader: DatacenterId): void {
    if (this.#leader !== leader) {
      this.#leader = leader;
      const known = this.#datacenters.find(({ datacenter }) => datacenter === leader);
      this.#primaryRegion = known?.region ?? this.#primaryRegion;
      this.needsDiscovery ||= known === undefined;
      this.rank();
    }
  }

  /** The responding seed keeps the address that was dialed: behind a port mapping its advertised address may not work. */
  #datacenterFrom(
    { datacenter, region, grpc, voter }: DatacenterAddress,
    discovery: Discovery | null,
  ): RemoteDatacenter {
    const { seeds, addresses, connect, clientRegion, onPong } = this.#options;
    const answered = discovery !== null && datacenter === discovery.view.answeredBy;
    const address = addresses.get(datacenter) ?? grpc;
    const remote = new RemoteDatacenter({
      datacenter,
      region,
      voter,
      pin: this.pin,
      named: answered || seeds.includes(address),
      connection: answered ? discovery.connection : connect({ address, clientRegion }),
    });
    remote.onPong = (pong) => onPong(remote, pong);
    return remote;
  }

  #createTable(): RoutingTable {
    const cluster = { leader: this.#leader, primaryRegion: this.#primaryRegion };
    return new RoutingTable(this.#datacenters, this.place, cluster);
  }
}
