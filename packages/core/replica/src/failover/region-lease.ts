// The region lease: the primary region's right to serve. The leader holds it while datacenters in a majority of regions
// have granted it; any one datacenter grants for its region. A granter records the latest expiry of its grants, so that
// a claim of the next epoch can wait for it (epoch-claim.ts has the full safety argument).
//
// Clocks are never compared; they need only run at about the same rate: over a real duration t each clock advances
// between t (1 - drift) and t (1 + drift). The leader counts a duration L from before it sent the request, the granter
// a duration D from after it received it. In real time, the leader's lease ends at most L / (1 - drift) after the
// request was sent, the granter's at least D / (1 + drift) after. With L = D (1 - drift) / (1 + drift) the leader's
// always ends first. This is the only place that corrects for drift.
//
// A leader checks isHeld *after* the work that needs the lease, and before it responds.

import {
  addMs,
  assert,
  createInstantMs,
  type DatacenterId,
  type Epoch,
  type InstantMs,
  type Region,
} from "@kvorum/base";
import { type Member, majorityOf } from "@kvorum/raft";
import { REGION_LEASE_REGIONS_MIN, REGION_LEASE_RENEWAL_SHARE, REGION_LEASE_ROUNDS_MAX } from "../limits.ts";
import type { ControlMessage } from "../ports/peer-transport.ts";

/** Retry interval for a lease that is not held, in ms: a request is sent within one round trip of the longest link. */
const REGION_LEASE_RETRY_MS = 100;
const NEVER = createInstantMs(Number.NEGATIVE_INFINITY);

export interface RegionLeaseOptions {
  readonly epoch: Epoch;
  readonly self: DatacenterId;
  /** Every datacenter of the cluster. */
  readonly members: readonly Member[];
  /** How long a grant lasts, in ms; 0 disables the lease. */
  readonly durationMs: number;
  /** The assumed bound on clock drift, see above; 0 ≤ share < 1. */
  readonly clockDriftShareMax: number;
}

export interface LeaseRequest {
  readonly to: DatacenterId;
  readonly message: Extract<ControlMessage, { readonly kind: "lease_request" }>;
}

/** Whether the primary region needs a lease to serve: with three or more regions, unless it is disabled. */
export function isLeaseNeeded(members: readonly Member[], durationMs: number): boolean {
  return durationMs > 0 && regionsOf(members).size >= REGION_LEASE_REGIONS_MIN;
}

/** The region quorum size: the smallest at which any two sets of regions intersect. */
export function majorityOfRegions(members: readonly Member[]): number {
  return majorityOf([...regionsOf(members)]);
}

function regionsOf(members: readonly Member[]): ReadonlySet<Region> {
  return new Set(members.map((member) => member.region));
}

/**
 * The leader's side, for one epoch; a replica may keep it while not the leader. The local region counts implicitly,
 * since a leader that promises a later epoch stops leading. Instants are on the local monotonic clock.
 */
export class RegionLease {
  readonly #options: Omit<RegionLeaseOptions, "members">;
  /** How long the leader treats a grant as valid, by the local clock, from when its request was sent. */
  readonly #countedMs: number;
  readonly #renewalMs: number;
  #members: readonly Member[] = [];
  #isNeeded = false;
  /** The number of other regions that must grant. */
  #grantsNeeded = 0;
  /** The datacenters to send requests to. */
  #regionOf: ReadonlyMap<DatacenterId, Region> = new Map();
  /** When each round of requests was sent; the oldest are evicted. */
  readonly #sentAtMs = new Map<number, InstantMs>();
  /** Per datacenter, the send time of the latest request that it granted. */
  readonly #grantedAtMs = new Map<DatacenterId, InstantMs>();
  /** Cached when grants or members change, since it is read several times per iteration. */
  #expiresAtMs = NEVER;
  #lastRequestId = 0;
  #lastRoundAtMs = NEVER;

  constructor({ members, ...options }: RegionLeaseOptions) {
    const { clockDriftShareMax: drift, durationMs } = options;
    assert(drift >= 0 && drift < 1, `a clock's drift is a share in [0, 1), found ${drift}`);
    assert(Number.isFinite(durationMs) && durationMs >= 0, `a lease lasts ≥ 0 ms, found ${durationMs}`);
    this.#options = options;
    this.#countedMs = (durationMs * (1 - drift)) / (1 + drift);
    this.#renewalMs = durationMs * REGION_LEASE_RENEWAL_SHARE;
    this.changeMembers(members);
  }

  get durationMs(): number {
    return this.#options.durationMs;
  }

  /** If false, `isHeld` is always true and no requests are sent. */
  get isNeeded(): boolean {
    return this.#isNeeded;
  }

  /** The expiry, by the local clock: -Infinity before the first grants, Infinity if no lease is needed. */
  get expiresAtMs(): InstantMs {
    return this.#expiresAtMs;
  }

  isHeld(now: InstantMs): boolean {
    return now < this.expiresAtMs;
  }

  /** When `tick` next has a request to send, absent other events. Infinity if no lease is needed. */
  get nextTickAtMs(): InstantMs {
    if (!this.#isNeeded) {
      return createInstantMs(Number.POSITIVE_INFINITY);
    }
    const renewAtMs = this.#lastRoundAtMs + this.#renewalMs;
    const retryAtMs = this.#lastRoundAtMs + REGION_LEASE_RETRY_MS;
    return createInstantMs(Math.min(renewAtMs, Math.max(retryAtMs, this.expiresAtMs - this.#renewalMs)));
  }

  /**
   * The due requests to all datacenters of other regions: at once for a new leader, then often until the lease is held,
   * then well before it expires.
   */
  tick(now: InstantMs): readonly LeaseRequest[] {
    if (now < this.nextTickAtMs) {
      return [];
    }
    const { epoch, durationMs } = this.#options;
    const message = { kind: "lease_request", epoch, requestId: this.#beginRound(now), durationMs } as const;
    return [...this.#regionOf.keys()].map((to) => ({ to, message }));
  }

  /** Records a grant. Grants may be late, duplicated or reordered. */
  granted(from: DatacenterId, grant: { readonly epoch: Epoch; readonly requestId: number }): void {
    const sentAtMs = this.#sentAtMs.get(grant.requestId);
    if (!this.#regionOf.has(from) || sentAtMs === undefined || grant.epoch !== this.#options.epoch) {
      return;
    }
    this.#grantedAtMs.set(from, later(sentAtMs, this.#grantedAtMs.get(from)));
    this.#expiresAtMs = this.#expiry();
  }

  /** Called when a datacenter is added or removed. The grant of a removed one stops counting, since no claimant will ask for it. */
  changeMembers(members: readonly Member[]): void {
    if (members === this.#members) {
      return;
    }
    this.#members = members;
    const { durationMs, self } = this.#options;
    const ownRegion = members.find(({ datacenter }) => datacenter === self)?.region;
    const others = members.filter(({ region }) => region !== ownRegion);
    this.#isNeeded = isLeaseNeeded(members, durationMs);
    this.#grantsNeeded = majorityOfRegions(members) - (ownRegion === undefined ? 0 : 1);
    this.#regionOf = new Map(others.map((member) => [member.datacenter, member.region]));
    this.#expiresAtMs = this.#expiry();
  }

  #expiry(): InstantMs {
    if (!this.#isNeeded) {
      return createInstantMs(Number.POSITIVE_INFINITY);
    }
    const byRegion = new Map<Region, InstantMs>();
    for (const [datacenter, region] of this.#regionOf) {
      byRegion.set(region, later(this.#grantedAtMs.get(datacenter) ?? NEVER, byRegion.get(region)));
    }
    const latestFirst = [...byRegion.values()].filter((atMs) => atMs > NEVER).sort((a, b) => b - a);
    return addMs(latestFirst[this.#grantsNeeded - 1] ?? NEVER, this.#countedMs);
  }

  /** Request ids follow the clock, so that a late grant to an earlier process is not mistaken for a new one. */
  #beginRound(now: InstantMs): number {
    this.#lastRequestId = Math.max(this.#lastRequestId + 1, Math.floor(now));
    this.#lastRoundAtMs = now;
    this.#sentAtMs.set(this.#lastRequestId, now);
    const oldest = this.#sentAtMs.keys().next().value;
    if (oldest !== undefined && this.#sentAtMs.size > REGION_LEASE_ROUNDS_MAX) {
      this.#sentAtMs.delete(oldest);
    }
    return this.#lastRequestId;
  }
}

function later(a: InstantMs, b: InstantMs | undefined): InstantMs {
  return b === undefined || a > b ? a : b;
}
