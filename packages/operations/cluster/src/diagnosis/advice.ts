// Describes an obstacle and the command to run next. Shared by all commands that fail because of the cluster's state.
import { type ErrorCode, KvorumError, type Region } from "@kvorum/base";
import type { DatacenterStatus } from "../cluster.ts";
import { groupByHistory } from "../operator/histories.ts";
import { historyProblems } from "./history-problems.ts";
import { describeInjectedFaults, describeInjectedLags } from "./injected-faults.ts";
import { findRivalLeaders, findUnfinishedMove } from "./leader-problems.ts";
import { lostMajorityAdvice } from "./lost-regions.ts";
import { datacentersCutOff, isLeaderAlone, type Obstacle, obstacleTo, regionsCutOff } from "./obstacle.ts";
import { Reachability } from "./reachability.ts";
import type { Situation } from "./situation.ts";
import { describeTakeover, largeRegionsFirst, planTakeover } from "./takeover.ts";
import { describeUnfinishedFailover, finishFailoverAdvice } from "./unfinished-failover.ts";

/** The client and its request. */
export interface Caller {
  readonly region: Region;
  readonly wants: "read" | "eventual_read" | "write";
}

const REBUILD_ADVICE =
  "if their disks are lost, start them on empty ones with KVORUM_BOOTSTRAP=false, and run doctor again";

/** Converts the obstacle to a command error. */
export function obstacleError(obstacle: Obstacle, caller: Caller, situation: Situation): KvorumError {
  const copy = caller.wants === "write" ? [] : copyAdvice(caller, situation);
  return new KvorumError(codeOf(obstacle), describeObstacle(obstacle, caller.region, situation), {
    details: detailsOf(obstacle, caller.region),
    remedy: withInjectedFaults([...copy, ...remedyFor(obstacle, situation)], situation).join("\n"),
  });
}

/** Cluster-wide problems and their fixes, one per line; empty if there are none. */
export function clusterAdvice(situation: Situation): readonly string[] {
  const { status, noRoute } = situation;
  if (noRoute !== undefined) {
    return [noRoute.message, ...noRoute.remedy.split("\n")];
  }
  const refusals = status.datacenters.flatMap(({ datacenter, refusal }) =>
    refusal === undefined ? [] : [`${datacenter} is reachable but rejects the connection: ${refusal}`],
  );
  if (refusals.length > 0) {
    return [...refusals, `to find out more: ${commandFor(situation, "doctor")}`];
  }
  const nodes = status.datacenters.flatMap(({ node }) => node ?? []);
  const histories = historyProblems(nodes, situation).flatMap(({ detail, remedy }) => [detail, remedy]);
  const leaders = [findRivalLeaders(nodes), findUnfinishedMove(nodes, situation.clusterFlag)].flatMap((problem) =>
    problem === null ? [] : [problem.detail, problem.remedy],
  );
  // Advice about the leader and the voters would mix the clusters.
  return groupByHistory(nodes).length > 1
    ? histories
    : withInjectedFaults(
        [...histories, ...leaders, ...(writeAdvice(situation) ?? degradationAdvice(situation))],
        situation,
      );
}

/** Adds a line about injected faults, which may be a further cause, unless the advice already says to heal them. No advice names a lag. */
export function withInjectedFaults(advice: readonly string[], situation: Situation): readonly string[] {
  const faults = describeInjectedFaults(situation);
  const heal = commandFor(situation, "fault heal");
  const isCovered = advice.some((line) => line.includes(heal)) && describeInjectedLags(situation.status).length === 0;
  return faults === null || isCovered ? advice : [...advice, `${faults} (${heal})`];
}

/** Why the primary region cannot write, and then what to do, one per line; null if no cause is known. */
export function writeAdvice(situation: Situation): readonly string[] | null {
  const region = situation.status.primaryRegion;
  const obstacle = obstacleTo({ region, isForecast: false }, situation);
  // A slow voter may well be the leader.
  if (obstacle?.kind === "voters_away" && obstacle.away.every(({ isSlow }) => isSlow)) {
    return null;
  }
  return obstacle && [describeObstacle(obstacle, region, situation), ...remedyFor(obstacle, situation)];
}

function degradationAdvice(situation: Situation): readonly string[] {
  const { status, clusterFlag } = situation;
  const places = [...regionsCutOff(situation), ...datacentersCutOff(situation)];
  const cutOff = places.map((name) => `${name} is cut off (${commandFor(situation, "fault heal")})`);
  return [...cutOff, ...downAdvice(status.datacenters, clusterFlag)];
}

/** Advice for datacenters that healing the links does not bring back. */
export function downAdvice(
  datacenters: readonly Pick<DatacenterStatus, "datacenter" | "process">[],
  clusterFlag: string,
): readonly string[] {
  const line = (process: AwayProcess, word: string): readonly string[] => {
    const names = datacenters.filter((candidate) => candidate.process === process).map(({ datacenter }) => datacenter);
    const [first] = names;
    return first === undefined
      ? []
      : [
          `still ${word}: ${names.join(", ")} (${recoveryCommand(process, names.length === 1 ? first : "NAME", clusterFlag)})`,
        ];
  };
  return [...line("gone", "down"), ...line("paused", "paused")];
}

type AwayProcess = Exclude<DatacenterStatus["process"], "running">;

/** The command that brings back the nodes of a place, where kvorum manages their processes. */
export function recoveryCommand(process: AwayProcess, place: string, clusterFlag: string): string {
  return `kvorum fault ${process === "paused" ? "resume" : "restart"} ${place}${clusterFlag}`;
}

function describeObstacle(obstacle: Obstacle, region: Region, situation: Situation): string {
  const { status } = situation;
  switch (obstacle.kind) {
    case "unfinished_failover":
      return describeUnfinishedFailover(obstacle);
    case "voters_away": {
      const names = obstacle.away.map(({ datacenter }) => datacenter).join(", ");
      const states = obstacle.away.map((it) =>
        isOnlySilent(it, situation) ? "not responding" : it.process === "paused" ? "paused" : "down",
      );
      const state = [...new Set(states)].sort().join(" or ");
      const elsewhere = new Set(obstacle.away.map((it) => it.region).filter((it) => it !== status.primaryRegion));
      const cause = elsewhere.size === 0 ? "" : `it needs voters in ${[...elsewhere].join(" and ")}, and `;
      return obstacle.isWholeRegion
        ? `${status.primaryRegion} is ${state}`
        : `${status.primaryRegion} has no leader: ${cause}${names} ${obstacle.away.length === 1 ? "is" : "are"} ${state}`;
    }
    case "cut_off":
      return `${region} cannot reach the leader (${obstacle.leader})`;
    case "leader_alone":
      return `${status.primaryRegion} cannot reach a majority of regions, so ${obstacle.leader} rejects writes`;
  }
}

/** Only where kvorum manages the processes does it know that one without a status still runs. */
function isOnlySilent({ process }: DatacenterStatus, { isOnHosts }: Situation): boolean {
  return process === "running" && !isOnHosts;
}

/** Where an eventual read can be served: in the local region if a node runs there, else in the nearest one. */
function copyAdvice({ region, wants }: Caller, situation: Situation): readonly string[] {
  const living = new Reachability(situation).livingFrom(region);
  const [nearest] = living;
  if (nearest === undefined || (wants === "eventual_read" && living.includes(region))) {
    return [];
  }
  return living.includes(region)
    ? ["to read the local replica: --consistency eventual"]
    : [`eventual reads work: --region ${nearest} --consistency eventual`];
}

function remedyFor(obstacle: Obstacle, situation: Situation): readonly string[] {
  const heal = `to heal the links: ${commandFor(situation, "fault heal")}`;
  const nodes = situation.status.datacenters.flatMap(({ node }) => node ?? []);
  const lostMajority = lostMajorityAdvice(nodes, situation.clusterFlag);
  if (lostMajority !== null && obstacle.kind === "leader_alone" && situation.isOnHosts) {
    return [lostMajority];
  }
  switch (obstacle.kind) {
    case "unfinished_failover":
      return [finishFailoverAdvice(obstacle, nodes, situation)];
    case "voters_away": {
      const { startCommand, status } = situation;
      if (startCommand !== null && status.datacenters.every(({ process }) => process === "gone")) {
        return [`to start the cluster: ${startCommand}`];
      }
      if (obstacle.away.every((it) => isOnlySilent(it, situation))) {
        return obstacle.away.some(({ datacenter }) => situation.disconnected?.includes(datacenter))
          ? [heal]
          : [
              `the processes run, and the machine may be overloaded: try again, or run ${commandFor(situation, "doctor")}`,
            ];
      }
      // A local process can always be restarted, but a host may be lost permanently.
      const mayFailOver = obstacle.isWholeRegion || situation.isOnHosts;
      return [
        restartAdvice(obstacle, situation),
        ...(situation.isOnHosts && !obstacle.isWholeRegion ? [REBUILD_ADVICE] : []),
        ...(mayFailOver ? takeoverAdvice(situation, { areVotersDown: true }) : []),
      ];
    }
    case "cut_off":
      return [heal, ...(isLeaderAlone(situation, new Reachability(situation)) ? takeoverAdvice(situation) : [])];
    case "leader_alone":
      return [
        ...(situation.changes.length > 0 ? [heal, ...takeoverAdvice(situation)] : []),
        ...downAdvice(situation.status.datacenters, situation.clusterFlag),
      ];
  }
}

/** How to serve without the nodes that are away, worded as the alternative to a remedy that loses no writes. Empty if there is no way. */
function takeoverAdvice(
  situation: Situation,
  { areVotersDown = false }: { readonly areVotersDown?: boolean } = {},
): readonly string[] {
  const { primaryRegion, datacenters } = situation.status;
  const nodes = datacenters.flatMap(({ node }) => node ?? []);
  const nearest = new Reachability({ ...situation, changes: [] }).livingFrom(primaryRegion);
  const others = largeRegionsFirst(
    nearest.filter((region) => region !== primaryRegion),
    nodes,
  );
  const reachability = new Reachability(situation);
  const takeover = planTakeover(nodes, situation, {
    // The primary region itself comes first if only voters elsewhere are down.
    preferred:
      areVotersDown && datacenters.every(({ region, node }) => region !== primaryRegion || node !== null)
        ? [primaryRegion, ...others]
        : others,
    reaches: (from, to) => reachability.isOpen(from, to),
  });
  if (takeover?.kind === "failover") {
    const when = situation.isOnHosts ? ", if they are down and not just unreachable from here," : "";
    return [
      `or${when} fail over, and lose the writes that were not yet replicated: ${describeTakeover(takeover, situation)}`,
    ];
  }
  // A local process can always be restarted, so it is never worth a restore or the removal of regions.
  const isDrastic = takeover?.kind === "restore" || takeover?.toRemove.length !== 0;
  return takeover === null || !areVotersDown || (isDrastic && !situation.isOnHosts)
    ? []
    : [`or, if they are lost: ${describeTakeover(takeover, situation)}`];
}

function restartAdvice(
  { away, isWholeRegion }: Extract<Obstacle, { readonly kind: "voters_away" }>,
  situation: Situation,
): string {
  if (situation.isOnHosts) {
    return `to write again: restart the voters on their hosts; ${commandFor(situation, "doctor")} shows why they do not respond`;
  }
  const [first] = away;
  const place = isWholeRegion ? situation.status.primaryRegion : (first?.datacenter ?? "NAME");
  return `to write again: ${recoveryCommand(first?.process === "paused" ? "paused" : "gone", place, situation.clusterFlag)}`;
}

function commandFor({ clusterFlag }: Situation, words: string): string {
  return `kvorum ${words}${clusterFlag}`;
}

function codeOf({ kind }: Obstacle): ErrorCode {
  return kind === "leader_alone" ? "region_fenced" : "no_leader";
}

function detailsOf(obstacle: Obstacle, region: Region): Readonly<Record<string, unknown>> {
  const { kind } = obstacle;
  if (kind === "unfinished_failover") {
    return { obstacle: kind, region, toRegion: obstacle.toRegion, frozen: obstacle.frozen };
  }
  return kind === "voters_away"
    ? { obstacle: kind, region, down: obstacle.away.map(({ datacenter }) => datacenter) }
    : { obstacle: kind, region, leader: obstacle.leader };
}
