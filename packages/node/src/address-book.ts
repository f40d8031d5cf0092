// The known datacenters and their addresses, initialized from the settings and updated by operators. The log, not this
// address book, determines the voters and the regions.
import type { DatacenterId, Region } from "@kvorum/base";
import type { ClusterView, MemberAddress } from "@kvorum/protocol";
import type { Configuration, Member } from "@kvorum/raft";

/** A node's information about its cluster, apart from addresses. */
export interface ClusterKnowledge {
  readonly cluster: string;
  readonly datacenter: DatacenterId;
  readonly primaryRegion: Region;
  readonly leader: DatacenterId | null;
  readonly configuration: Configuration;
  readonly members: readonly Member[];
}

/** Mutable; owned by the composition root. */
export class AddressBook {
  #members: readonly MemberAddress[];

  constructor(members: readonly MemberAddress[]) {
    this.#members = members;
  }

  /** Includes this node. */
  get members(): readonly MemberAddress[] {
    return this.#members;
  }

  /** Adds a datacenter, or updates the address of a known one. */
  add(member: MemberAddress): void {
    const isKnown = this.#members.some(({ datacenter }) => datacenter === member.datacenter);
    this.#members = isKnown
      ? this.#members.map((known) => (known.datacenter === member.datacenter ? member : known))
      : [...this.#members, member];
  }

  remove(datacenter: DatacenterId): void {
    this.#members = this.#members.filter((member) => member.datacenter !== datacenter);
  }

  /** The cluster view reported to clients. */
  view({ cluster, datacenter, primaryRegion, leader, configuration, members }: ClusterKnowledge): ClusterView {
    return {
      cluster,
      primaryRegion,
      leader,
      datacenters: this.#members.map(({ datacenter: id, region, grpc, http }) => ({
        datacenter: id,
        region: members.find((member) => member.datacenter === id)?.region ?? region,
        grpc,
        http,
        voter: configuration.voters.includes(id),
      })),
      answeredBy: datacenter,
    };
  }
}
