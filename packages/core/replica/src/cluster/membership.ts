// A replica's current view of the cluster: its members, the epoch, and where each epoch began.
//
// The configuration in the log says who the members are, so that all replicas count the same datacenters for leases, promises and
// epochs. A node's settings only add their regions.
//
// The view has two sources. The applied state has the configuration and lineage as of the applied index; the log's own record
// has the epoch that this replica has joined, which may be ahead of what it has applied.
import { createLogIndex, type DatacenterId, KvorumError, type LogIndex, type Region } from "@kvorum/base";
import type { ClusterState } from "@kvorum/kv";
import { type Configuration, decodeConfiguration, membersOf } from "@kvorum/raft";
import { APPLY_BATCH_BYTES_MAX } from "../limits.ts";
import { currentEpoch, extendLineage } from "../log/lineage.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { Lineage } from "../ports/peer-transport.ts";
import { type Member, type Placement, UNKNOWN_REGION } from "./placement.ts";

export class Membership {
  readonly #placement: Placement;
  #peers: readonly Member[];
  /** Replaced only on change, so that callers can compare by identity. */
  #members: readonly Member[] = [];
  #cluster: ClusterState;
  #configuration: Configuration;
  readonly #log: LogStore;

  constructor(placement: Placement, cluster: ClusterState, log: LogStore) {
    this.#placement = placement;
    this.#log = log;
    this.#peers = placement.members;
    this.#cluster = cluster;
    this.#configuration = configurationOf(cluster, placement);
    this.#updateMembers();
  }

  /** Called when an applied entry changed the cluster, or the state was replaced. */
  learn(cluster: ClusterState): void {
    if (cluster !== this.#cluster) {
      this.#cluster = cluster;
      this.#configuration = configurationOf(cluster, this.#placement);
      this.#updateMembers();
    }
  }

  /** The configuration in effect at the applied index. */
  get configuration(): Configuration {
    return this.#configuration;
  }

  /** The cluster version of the last applied commands. */
  get version(): number {
    return this.#cluster.version;
  }

  /** The voters and learners of the configuration. Those that are missing from the settings are in UNKNOWN_REGION. */
  get members(): readonly Member[] {
    return this.#members;
  }

  /** The datacenters that this replica can reach, itself included: also those that are about to join, or were removed. */
  get peers(): readonly Member[] {
    return this.#peers;
  }

  isMember(datacenter: DatacenterId): boolean {
    return this.#members.some((member) => member.datacenter === datacenter);
  }

  /** The start index of each epoch in the log, applied or not. */
  get lineage(): Lineage {
    const applied = this.#cluster.lineage;
    return this.#log.lineage.epoch === currentEpoch(applied) ? applied : this.#lineageOfLog(applied);
  }

  /** The lineage without the epochs that cannot be read, so that a replica whose log has failed can still report its status. */
  get readableLineage(): Lineage {
    try {
      return this.lineage;
    } catch (error) {
      if (!["data_corrupt", "disk_full", "disk_failed"].includes(KvorumError.from(error).code)) {
        throw error;
      }
      return this.#cluster.lineage;
    }
  }

  /** Whether the lineage reaches the epoch that this replica has joined, so that it may announce where epochs ended. */
  get knowsItsEpoch(): boolean {
    return currentEpoch(this.lineage) === this.#log.lineage.epoch;
  }

  /** Records the region of a datacenter that joins after this replica started. Idempotent. */
  addPeer(peer: Member): void {
    // The name of a removed datacenter may be used again, in another region.
    if (this.findRegion(peer.datacenter) === undefined || !this.isMember(peer.datacenter)) {
      this.#peers = [...this.#peers.filter(({ datacenter }) => datacenter !== peer.datacenter), peer];
      this.#updateMembers();
    }
  }

  findRegion(datacenter: DatacenterId): Region | undefined {
    return this.#peers.find((peer) => peer.datacenter === datacenter)?.region;
  }

  /** The learners of this replica's region in relay order, itself included. */
  get siblings(): readonly DatacenterId[] {
    const { datacenter: self, region } = this.#placement;
    return this.#peers
      .filter((member) => member.region === region)
      .map((member) => member.datacenter)
      .filter(
        (datacenter) =>
          datacenter === self || (this.isMember(datacenter) && !this.#configuration.voters.includes(datacenter)),
      );
  }

  #updateMembers(): void {
    const names = membersOf(this.#configuration);
    const unknown = names.filter((name) => this.findRegion(name) === undefined).toSorted();
    const members = [
      ...this.#peers.filter(({ datacenter }) => names.includes(datacenter)),
      ...unknown.map((datacenter) => ({ datacenter, region: UNKNOWN_REGION })),
    ];
    if (JSON.stringify(members) !== JSON.stringify(this.#members)) {
      this.#members = members;
    }
  }

  /** Unapplied entries may begin epochs. This is rare: only right after a forced failover. */
  #lineageOfLog(applied: Lineage): Lineage {
    let lineage = applied;
    let next = createLogIndex(Math.max(this.#log.firstIndex, currentStart(applied)));
    while (next <= this.#log.lastIndex) {
      const entries = this.#log.slice(next, this.#log.lastIndex, APPLY_BATCH_BYTES_MAX);
      for (const { epoch, index } of entries) {
        if (epoch > currentEpoch(lineage)) {
          lineage = extendLineage(lineage, epoch, index);
        }
      }
      next = createLogIndex(next + entries.length);
    }
    return lineage;
  }

  /** The voters' region; during a move, the target region. */
  get primaryRegion(): Region {
    const [voter] = this.#configuration.voters;
    return (voter === undefined ? undefined : this.findRegion(voter)) ?? this.#placement.region;
  }
}

function currentStart(lineage: Lineage): LogIndex {
  return lineage.at(-1)?.startIndex ?? createLogIndex(1);
}

function configurationOf(cluster: ClusterState, placement: Placement): Configuration {
  return cluster.configuration === null ? placement.configuration : decodeConfiguration(cluster.configuration);
}
