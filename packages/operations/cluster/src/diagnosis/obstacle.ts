// Why a write or a strong read from a region cannot be served, if it cannot.
import type { DatacenterId, Region } from "@kvorum/base";
import type { DatacenterStatus } from "../cluster.ts";
import { Reachability } from "./reachability.ts";
import type { Situation } from "./situation.ts";
import { findUnfinishedFailover, type UnfinishedFailover } from "./unfinished-failover.ts";

export type Obstacle =
  | ({ readonly kind: "unfinished_failover" } & UnfinishedFailover)
  /** Too few voters are up to elect a leader. */
  | {
      readonly kind: "voters_away";
      readonly away: readonly DatacenterStatus[];
      readonly isWholeRegion: boolean;
    }
  /** There is a leader, but the region cannot reach it. */
  | { readonly kind: "cut_off"; readonly leader: DatacenterId }
  /** The leader reaches no majority of the regions, and its lease has run out. */
  | { readonly kind: "leader_alone"; readonly leader: DatacenterId };

export interface AdviceRequest {
  /** Where the client is. */
  readonly region: Region;
  /** No request has failed yet, so an unresponsive datacenter may still answer. */
  readonly isForecast: boolean;
}

export function obstacleTo({ region, isForecast }: AdviceRequest, situation: Situation): Obstacle | null {
  const { leader, datacenters, configuration, primaryRegion } = situation.status;
  // A forecast must not fail a command for a failover that is about to end.
  const unfinished = isForecast ? null : findUnfinishedFailover(datacenters.flatMap(({ node }) => node ?? []));
  if (unfinished !== null) {
    return { kind: "unfinished_failover", ...unfinished };
  }
  const isAway = ({ process, node }: DatacenterStatus): boolean =>
    process !== "running" || (node === null && !isForecast);
  const away = datacenters.filter(({ datacenter }) => configuration.voters.includes(datacenter)).filter(isAway);
  if (away.length > 0 && away.length * 2 >= configuration.voters.length) {
    const home = datacenters.filter((datacenter) => datacenter.region === primaryRegion);
    return { kind: "voters_away", away, isWholeRegion: home.every(isAway) };
  }
  if (leader === null) {
    return null; // an election ends soon
  }
  const reachability = new Reachability(situation);
  if (!reachability.leads(region, leader)) {
    return { kind: "cut_off", leader };
  }
  return isLeaderAlone(situation, reachability) ? { kind: "leader_alone", leader } : null;
}

/** Whether the primary region has lost its lease and cannot win it back by itself. */
export function isLeaderAlone({ topology, status }: Situation, reachability: Reachability): boolean {
  const lease = status.datacenters.find(({ datacenter }) => datacenter === status.leader)?.node?.lease ?? null;
  return (
    lease !== null && !lease.held && reachability.livingFrom(status.primaryRegion).length * 2 <= topology.regions.length
  );
}

/** Regions partitioned from the leader; the leader's own region if no other can reach it. */
export function regionsCutOff(situation: Situation): readonly Region[] {
  const { topology, status, changes } = situation;
  const { leader } = status;
  if (leader === null || changes.length === 0) {
    return [];
  }
  const reachability = new Reachability(situation);
  const others = topology.regions.map(({ region }) => region).filter((region) => region !== status.primaryRegion);
  const apart = others.filter((region) => !reachability.leads(region, leader));
  return apart.length > 1 && apart.length === others.length ? [status.primaryRegion] : apart;
}

/** Datacenters partitioned from the leader, although the clients of their region reach it. */
export function datacentersCutOff(situation: Situation): readonly DatacenterId[] {
  const { leader, datacenters } = situation.status;
  if (leader === null || situation.changes.length === 0) {
    return [];
  }
  const reachability = new Reachability(situation);
  return datacenters
    .filter(({ datacenter, region }) => reachability.leads(region, leader) && !reachability.leads(datacenter, leader))
    .map(({ datacenter }) => datacenter);
}
