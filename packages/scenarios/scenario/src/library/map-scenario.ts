// Rewrites a built-in scenario for other regions, by their roles. The files and their format know nothing of roles.

import { mustExist } from "@kvorum/base";
import { metricOf } from "@kvorum/report";
import { mustFindPreset, replicationDelayMsOf, type Topology, votersOf } from "@kvorum/wan";
import { lagScenarioOf } from "./lag-scenario.ts";
import { type MappedBounds, mapBounds } from "./map-bounds.ts";
import {
  DEPLOY_ROLES,
  type Role,
  type Roles,
  renameRegions,
  replicaRegionsOf,
  rolesOf,
  rttMsToPrimary,
  type Target,
} from "./roles.ts";
import type { ScenarioRule } from "./scenario-rules.ts";
import type { WrittenExpectation, WrittenScenario, WrittenStep } from "./written-scenario.ts";

export interface MappedScenario {
  /** Its `topology` is still the written one. */
  readonly scenario: WrittenScenario;
  /** See ScenarioRule. */
  readonly linkChecks: readonly WrittenExpectation[];
  /** With the regions of `deploy`, and their positions in the written scenario. */
  readonly omitted: readonly {
    readonly position: number;
    readonly expectation: WrittenExpectation;
    readonly reason: string;
  }[];
  /** With one replica region, the role that no region has. */
  readonly controlRole?: Role;
  /** Changes of the load. */
  readonly notes: readonly string[];
}

const { nearest: NEAREST, farthest: FARTHEST } = DEPLOY_ROLES;
/** A majority of three remains without one. */
const VOTERS_WITH_SPARE_MIN = 3;
const DELAYED = "the region is delayed on purpose";
const LAG_SCENARIO = "replication-lag";

/** Why the scenario cannot work on the topology; null if it can. */
export function findObstacle(written: WrittenScenario, rule: ScenarioRule, topology: Topology): string | null {
  const voters = votersOf(topology).length;
  const sibling = rule.needsSibling && rolesOf(topology)[rule.needsSibling];
  if (rule.tied !== undefined) {
    return rule.tied;
  }
  if (written.name !== LAG_SCENARIO && topology.regions.length === 1 && mentionsReplica(written)) {
    return `it needs a replica region, and ${topology.primaryRegion} is the only region`;
  }
  if (rule.needsSpareVoter && voters < VOTERS_WITH_SPARE_MIN) {
    return `it needs ${VOTERS_WITH_SPARE_MIN} voters, so that a quorum remains without one, and ${topology.primaryRegion} has ${voters}`;
  }
  return topology.regions.some(({ region, datacenters }) => region === sibling && datacenters.length < 2)
    ? `it needs a second datacenter in ${sibling}, the ${rule.needsSibling} replica region`
    : null;
}

/** @param options.isWanEmulated false if the topology's round trips are not those of the cluster */
export function mapScenario(
  written: WrittenScenario,
  rule: ScenarioRule,
  { topology, isWanEmulated }: { readonly topology: Topology; readonly isWanEmulated: boolean },
): MappedScenario {
  if (written.name === LAG_SCENARIO) {
    // Every region gets clients, and not only those with a role.
    const scenario = { name: written.name, ...lagScenarioOf(topology) } as WrittenScenario;
    return { scenario, linkChecks: [], omitted: [], notes: [] };
  }
  const roles = rolesOf(topology);
  const deploy = mustFindPreset("deploy");
  const target: Target = {
    topology,
    rttMs: (role) => ({
      here: rttMsToPrimary(topology, roles[role]),
      deploy: rttMsToPrimary(deploy, DEPLOY_ROLES[role]),
    }),
  };
  const controlRole = roles.nearest === roles.farthest ? findControlRole(written) : undefined;
  const control = controlRole && DEPLOY_ROLES[controlRole];
  const outcomes = written.expectations.map((expectation, position) => {
    const outcome = mapExpectation(expectation, { written, rule, target, control });
    const isUnknown = !isWanEmulated && outcome.kind === "mapped";
    return { position, expectation, ...(isUnknown ? NO_EMULATION : outcome) };
  });
  const mapped: WrittenScenario = {
    ...written,
    ...rule.texts,
    ...(written.workloads && { workloads: withoutRegion(written.workloads, control) }),
    ...(written.timeline && { timeline: written.timeline.map((step) => mapStep(step, target)) }),
    expectations: outcomes.flatMap((it) => (it.kind === "omitted" ? [] : it.expectation)),
  };
  const linkCheck = rule.linkCheck?.(target);
  const scenario = renamed(mapped, roles);
  const adjusted = rule.adjust?.(scenario, target) ?? { scenario };
  return {
    scenario: adjusted.scenario,
    linkChecks: linkCheck && !isOfDelayedRegion(linkCheck, topology) ? [renamed(linkCheck, roles)] : [],
    omitted: outcomes.flatMap((it) => (it.kind === "omitted" ? it : [])),
    ...(controlRole && { controlRole }),
    notes: adjusted.note === undefined ? [] : [adjusted.note],
  };
}

/** The scenario's own links between the mapped regions. Links from both other regions of `deploy` mean all links into a region. */
export function mapLinks(links: Topology["links"], topology: Topology): Topology["links"] {
  const roles = rolesOf(topology);
  const isFromNearest = ({ a, b }: Topology["links"][number]): boolean => a === NEAREST && b === FARTHEST;
  return links.flatMap((link) =>
    isFromNearest(link)
      ? replicaRegionsOf(topology)
          .filter((region) => region !== roles.farthest)
          .map((a) => ({ ...link, a, b: roles.farthest }))
      : renamed(link, roles),
  );
}

const NO_EMULATION: MappedBounds = { kind: "omitted", reason: "the cluster does not emulate round trips" };

interface ExpectationContext {
  readonly written: WrittenScenario;
  readonly rule: ScenarioRule;
  readonly target: Target;
  readonly control: string | undefined;
}

function mapExpectation(
  expectation: WrittenExpectation,
  { written, rule, target, control }: ExpectationContext,
): MappedBounds {
  const workload = written.workloads?.find(({ name }) => name !== undefined && name === expectation.workload);
  if (control !== undefined && (expectation.region === control || workload?.clientRegion === control)) {
    return { kind: "omitted", reason: "there is only one replica region" };
  }
  if (isOfDelayedRegion(expectation, target.topology)) {
    return { kind: "omitted", reason: DELAYED };
  }
  const need = rule.needsDistance?.find(({ matches }) => matches(expectation));
  if (need !== undefined && target.rttMs(need.role).here < need.rttMsMin) {
    return { kind: "omitted", reason: `the round trip to the ${need.role} region is under ${need.rttMsMin} ms` };
  }
  const replaced = rule.bounds?.(expectation, target);
  if (replaced !== undefined) {
    return { kind: "mapped", expectation: replaced };
  }
  return mapBounds(expectation, target, written.timeline?.find(({ fault }) => fault?.kind === "failover")?.fault?.to);
}

/** For a scenario that keeps its regions: it only loses the checks that assume no delay. */
export function omitDelayedChecks(written: WrittenScenario, topology: Topology): MappedScenario {
  const omitted = written.expectations.flatMap((expectation, position) =>
    isOfDelayedRegion(expectation, topology) ? { position, expectation, reason: DELAYED } : [],
  );
  const expectations = written.expectations.filter((it) => !isOfDelayedRegion(it, topology));
  return { scenario: { ...written, expectations }, linkChecks: [], omitted, notes: [] };
}

function isOfDelayedRegion(expectation: WrittenExpectation, topology: Topology): boolean {
  const { region = "" } = expectation;
  return (
    metricOf(expectation).followsDelay && replicationDelayMsOf(topology, renameRegions(region, rolesOf(topology))) > 0
  );
}

/** With one replica region, it takes the role that the faults affect. The other role was there for comparison, and is dropped. */
function findControlRole(written: WrittenScenario): Role {
  const isNearestAffected = mentions(written.timeline, NEAREST) && !mentions(written.timeline, FARTHEST);
  return isNearestAffected || !mentions([written.workloads, written.expectations], FARTHEST) ? "farthest" : "nearest";
}

function withoutRegion(
  workloads: NonNullable<WrittenScenario["workloads"]>,
  dropped: string | undefined,
): NonNullable<WrittenScenario["workloads"]> {
  return workloads
    .filter(({ clientRegion }) => clientRegion !== dropped)
    .map((it) => (it.itinerary ? { ...it, itinerary: it.itinerary.filter((to) => to !== dropped) } : it));
}

/** A slow link adds as much to the round trip as on `deploy`, so it is slower than any region's usual one. */
function mapStep(step: WrittenStep, { rttMs }: Target): WrittenStep {
  const { fault } = step;
  if (fault?.kind !== "slow-link") {
    return step;
  }
  const { here, deploy } = rttMs(mentions(fault, FARTHEST) ? "farthest" : "nearest");
  return { ...step, fault: { ...fault, rttMs: Math.round(mustExist(fault.rttMs, "a round trip") + here - deploy) } };
}

function mentionsReplica(written: WrittenScenario): boolean {
  return mentions(written, NEAREST) || mentions(written, FARTHEST);
}

function mentions(value: unknown, region: string): boolean {
  return JSON.stringify(value ?? null).includes(region);
}

function renamed<T>(value: T, roles: Roles): T {
  return JSON.parse(JSON.stringify(value), (_, it) => (typeof it === "string" ? renameRegions(it, roles) : it));
}
