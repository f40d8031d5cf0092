// Before a change of members, the leader checks that the result could serve with the members that it hears now.
//
// The leader sends the probe of an epoch claim. The answer travels on the member's own connection, so it proves both directions, and it shows
// whether the member has data and takes part in this epoch. An earlier sign of life would not show a member that has just failed.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import { type Configuration, majorityOf, membersOf } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import { UNKNOWN_REGION } from "../cluster/placement.ts";
import { claimIdAt, PROBE_EPOCH } from "../failover/epoch-claim.ts";
import { isLeaseNeeded, majorityOfRegions } from "../failover/region-lease.ts";
import { EPOCH_CLAIM_RETRY_MS } from "../limits.ts";
import type { ControlMessage, PeerTransport } from "../ports/peer-transport.ts";
import type { VoterRole } from "../roles/voter-role.ts";

type Answer = Extract<ControlMessage, { readonly kind: "epoch_refused" }>;

interface MemberCheckOptions {
  readonly self: DatacenterId;
  readonly membership: Pick<Membership, "peers" | "findRegion" | "regionLeaseMs">;
  readonly transport: Pick<PeerTransport, "send">;
}

export class MemberCheck {
  readonly #options: MemberCheckOptions;
  readonly #claimId: number;
  readonly #answers = new Map<DatacenterId, Answer>();
  #askAtMs: number;

  constructor(options: MemberCheckOptions, now: InstantMs) {
    this.#options = options;
    this.#claimId = claimIdAt(now);
    this.#askAtMs = now;
  }

  /** Also asks those that have answered, since a new member may have received data meanwhile. */
  tick(now: InstantMs): void {
    const { self, membership, transport } = this.#options;
    if (now >= this.#askAtMs) {
      this.#askAtMs = now + EPOCH_CLAIM_RETRY_MS;
      for (const { datacenter } of membership.peers.filter((peer) => peer.datacenter !== self)) {
        transport.send(datacenter, { kind: "epoch_claim", epoch: PROBE_EPOCH, claimId: this.#claimId });
      }
    }
  }

  answered(from: DatacenterId, answer: Answer): void {
    if (answer.claimId === this.#claimId) {
      this.#answers.set(from, answer);
    }
  }

  /**
   * Why the change must not start, by the answers so far; null if it may.
   * @param hasTimedOut whether the members that have not answered count as lost
   */
  findObjection(role: VoterRole, next: Configuration, hasTimedOut: boolean): string | null {
    const present = role.configuration;
    const added = membersOf(next).filter((id) => !membersOf(present).includes(id) && !this.#answers.has(id));
    const promoted = next.voters.filter((id) => !present.voters.includes(id) && !this.#takesPart(role, id));
    const silentOf = (ids: readonly DatacenterId[]): readonly DatacenterId[] =>
      ids.filter((id) => !this.#takesPart(role, id));
    const describe = (ids: readonly DatacenterId[]): string =>
      `the leader ${this.#options.self} does not hear ${[...new Set(ids)].join(", ")}`;
    if (added.length + promoted.length > 0) {
      return describe([...added, ...promoted]);
    }
    for (const { voters } of [next, present]) {
      if (voters.length - silentOf(voters).length < majorityOf(voters)) {
        return `${describe(silentOf(voters))}, so the voters ${voters.join(", ")} would have no majority`;
      }
    }
    // A cluster that has lost its lease regains it by removing the lost regions, one datacenter at a time.
    const lostGrants = hasTimedOut ? this.#missingGrants(role, present) : 0;
    return this.#missingGrants(role, next) > lostGrants
      ? `${describe(silentOf(membersOf(next)))}, so no majority of the regions would grant the region lease`
      : null;
  }

  /** Why the region lease must not change; null if it may. A member that missed the change could later wait for too short a lease. */
  findLeaseObjection(role: VoterRole, next: Configuration): string | null {
    const silent = membersOf(next).filter((id) => !this.#takesPart(role, id));
    return silent.length === 0
      ? null
      : `the leader ${this.#options.self} does not hear ${silent.join(", ")}, and every member must learn the new region lease`;
  }

  #missingGrants(role: VoterRole, configuration: Configuration): number {
    const { membership } = this.#options;
    const members = membersOf(configuration).map((datacenter) => ({
      datacenter,
      region: membership.findRegion(datacenter) ?? UNKNOWN_REGION,
    }));
    const heard = new Set(
      members.filter(({ datacenter }) => this.#takesPart(role, datacenter)).map(({ region }) => region),
    );
    return isLeaseNeeded(members, membership.regionLeaseMs) ? Math.max(0, majorityOfRegions(members) - heard.size) : 0;
  }

  /** A voter that is recovering a lost disk answers the probe, but acknowledges no entry. */
  #takesPart(role: VoterRole, member: DatacenterId): boolean {
    const answer = this.#answers.get(member);
    return (
      member === this.#options.self ||
      (answer?.promised === role.epoch && answer.lastIndex > 0 && role.status.progress.get(member)?.matchIndex !== 0)
    );
  }
}
