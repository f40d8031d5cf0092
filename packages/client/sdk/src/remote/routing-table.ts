// The routing rule: an operation goes to the first datacenter, in the order of its route, whose health record says that it can serve it.
//
// An eventual read stays at the nearest replica, however stale that is, and the leader is used directly, however slow its link is.
// Both are the behaviour of the system that kvorum models.
import type { DatacenterId, Region } from "@kvorum/base";
import { isForLeader, type Operation } from "@kvorum/kv";
import type { ClientClock } from "./client-clock.ts";
import type { PendingOperation } from "./pending-operation.ts";
import { type ClientPlace, rankDatacenters } from "./ranking.ts";
import type { RemoteDatacenter } from "./remote-datacenter.ts";

/** `local`: any replica serves it. `recent`: a replica serves it if it has the data, and otherwise forwards it to the leader. */
export type Route = "local" | "recent" | "leader";

export function routeOf(operation: Operation): Route {
  if (isForLeader(operation)) {
    return "leader";
  }
  return "consistency" in operation && operation.consistency.level === "eventual" ? "local" : "recent";
}

/** The order of the reachable datacenters. It must be built again when their reach or the leader changes. */
export class RoutingTable {
  /** Nearest first. */
  readonly ranked: readonly RemoteDatacenter[];
  /** Undefined if it is unknown or unreachable. */
  readonly leader: RemoteDatacenter | undefined;
  /** The nearest and those of the client's region, if the nearest is elsewhere. That is more often a wrong measurement than true. */
  readonly doubtful: readonly RemoteDatacenter[];
  /** The leader, its region, then the others: a path through another region is longer (Hong Kong to Virginia 202 ms, via Singapore 257). */
  readonly #outward: readonly RemoteDatacenter[];
  readonly #isLeaderDown: boolean;

  constructor(
    datacenters: readonly RemoteDatacenter[],
    client: ClientPlace,
    { leader, primaryRegion }: { readonly leader: DatacenterId | null; readonly primaryRegion: Region },
  ) {
    const reachable = datacenters.flatMap((remote) => {
      const { datacenter, region, named, health } = remote;
      return "rttMs" in health.reach ? [{ datacenter, region, named, rttMs: health.rttMs, remote }] : [];
    });
    const rank = (candidates: typeof reachable): readonly RemoteDatacenter[] =>
      rankDatacenters(candidates, client).map(({ remote }) => remote);
    this.ranked = rank(reachable);
    const own = this.ranked.filter(({ region }) => region === client.region);
    this.doubtful = own.length === 0 || own[0] === this.ranked[0] ? [] : [...this.ranked.slice(0, 1), ...own];
    this.leader = this.ranked.find(({ datacenter }) => datacenter === leader);
    this.#isLeaderDown = datacenters.some(
      ({ datacenter, health }) => datacenter === leader && health.reach.status === "down",
    );
    const primary = rank(reachable.filter(({ region }) => region === primaryRegion));
    this.#outward = [...new Set([...(this.leader ? [this.leader] : []), ...primary, ...this.ranked])];
  }

  /** Whether operations that need the leader avoid their first choice. */
  get isDetour(): boolean {
    return this.#isLeaderDown || [this.leader, this.ranked[0]].some((first) => first?.health.leaderPath === "failed");
  }

  /** If no datacenter is known to be able to serve the operation, the most likely one; undefined if none is reachable. */
  choose(operation: Operation, clock: ClientClock): RemoteDatacenter | undefined {
    const route = routeOf(operation);
    if (route === "leader") {
      return this.chooseForLeader();
    }
    const nearest = this.ranked[0];
    // A replica that follows the log may still be too late for the read. Only the nearest is worth that risk.
    if (
      route === "local" ||
      nearest?.health.leaderPath !== "failed" ||
      nearest.health.followsLog ||
      nearest.health.hasDataFor(operation, clock)
    ) {
      return nearest;
    }
    // After an idle period the working paths are unknown until their probes return, while the failed ones stay failed.
    return (
      this.ranked.find(({ health }) => health.leaderPath === "working") ??
      this.ranked.find(({ health }) => health.hasDataFor(operation, clock)) ??
      this.ranked.find(({ health }) => health.leaderPath === "unknown") ??
      nearest
    );
  }

  /**
   * Whether a late attempt at `target` is lost, and a new one would be served. That may be at `target` again: a read that a replica has
   * forwarded stays lost when the replica catches up.
   */
  shouldRetry(target: RemoteDatacenter, { operation, mayBeForwarded }: PendingOperation, clock: ClientClock): boolean {
    const { health } = target;
    const isDown = health.reach.status === "down";
    if (!isDown && (health.leaderPath !== "failed" || (!mayBeForwarded && health.hasDataFor(operation, clock)))) {
      return false;
    }
    const other = this.choose(operation, clock);
    return other !== undefined && (isDown || isKnownToServe(other, operation, clock));
  }

  chooseForLeader(): RemoteDatacenter | undefined {
    if (this.leader !== undefined && this.leader.health.leaderPath !== "failed") {
      return this.leader;
    }
    const costOf = ({ health }: RemoteDatacenter): number => health.leaderPathMs ?? Number.MAX_VALUE;
    const [fastest] = this.#outward
      .filter(({ health }) => health.leaderPath === "working")
      .sort((a, b) => costOf(a) - costOf(b));
    return fastest ?? this.#outward.find(({ health }) => health.leaderPath === "unknown") ?? this.#outward[0];
  }
}

/** Precondition: the datacenter is reachable. */
function isKnownToServe({ health }: RemoteDatacenter, operation: Operation, clock: ClientClock): boolean {
  return health.leaderPath === "working" || (routeOf(operation) !== "leader" && health.hasDataFor(operation, clock));
}
