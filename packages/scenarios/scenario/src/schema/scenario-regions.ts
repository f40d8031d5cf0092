// Validates a scenario's regions and places against its topology, which the file alone does not allow.
import { KvorumError } from "@kvorum/base";
import type { PlannedFault } from "@kvorum/cluster";
import { metricOf } from "@kvorum/report";
import {
  type ConfigProblem,
  clientRegionHint,
  clientRegionsOf,
  datacentersOf,
  findVotersProblem,
  placeSuggestion,
  type Topology,
  votersOf,
  withClientRegions,
} from "@kvorum/wan";
import type { Expectation } from "../expectation/expectation-schema.ts";
import { WORKLOAD_KINDS, type Workload } from "../workload/workload-schema.ts";
import { placeNamesOf, possibleDatacentersAt, VOTER_ROLES } from "./find-place.ts";
import type { ScenarioFields } from "./scenario-fields.ts";
import { faultKindsOf, type TimelineStep } from "./timeline-schema.ts";

type Scenario = Pick<ScenarioFields, "name" | "workloads" | "probes" | "expectations" | "timeline">;
type Path = ConfigProblem["path"];

/** A name and its location in the file. */
interface Named {
  readonly name: string;
  readonly path: Path;
}

/**
 * @throws KvorumError invalid_config — a client, probe, fault or expectation names a place that is not in the topology
 */
export function checkScenarioRegions(scenario: Scenario, topology: Topology): void {
  const problems = findRegionProblems(scenario, withClientsOf(scenario, topology));
  if (problems.length > 0) {
    const lines = problems.map(({ message }) => message).join("\n");
    throw new KvorumError("invalid_config", `scenario ${scenario.name}: ${lines}`);
  }
}

/** A scenario's clients may be in any cloud region. */
export function withClientsOf(scenario: Scenario, topology: Topology): Topology {
  return withClientRegions(
    topology,
    clientRegionsIn(scenario).map(({ name }) => name),
  );
}

/** One problem per name that the topology does not have, or on which its fault cannot work, placed by its path in the file. */
export function findRegionProblems(scenario: Scenario, topology: Topology): readonly ConfigProblem[] {
  const regions: readonly string[] = clientRegionsOf(topology);
  const withDatacenters: readonly string[] = topology.regions.map(({ region }) => region);
  const places = placeNamesOf(topology);
  const withProcesses = places.filter((name) => !regions.includes(name) || withDatacenters.includes(name));
  return [
    ...problemsOf(clientRegionsIn(scenario), { kind: "region", known: regions, topology }),
    ...problemsOf(serverRegionsIn(scenario), { kind: "region with datacenters", known: withDatacenters, topology }),
    ...problemsOf(randomTargetsIn(scenario), { kind: "datacenter", known: datacentersOf(topology), topology }),
    ...problemsOf(linkEndsIn(scenario), {
      kind: "datacenter or region with datacenters",
      known: [...withDatacenters, ...datacentersOf(topology)],
      topology,
    }),
    ...problemsOf(faultPlacesIn(scenario, endsOf), { kind: "place", known: places, topology }),
    ...problemsOf(faultPlacesIn(scenario, targetsOf), {
      kind: "place with datacenters",
      known: withProcesses,
      topology,
    }),
    ...faultPlacesIn(scenario, (fault) => (fault.kind === "failover" ? named(fault.to, "to") : [])).flatMap(
      ({ name, path }): readonly ConfigProblem[] => {
        const message = findVotersProblem(topology, name);
        return message === null ? [] : [{ path, at: "value", message }];
      },
    ),
    ...findLagsOfVoters(scenario, topology, withProcesses),
  ];
}

/** A voter applies every write at once, so such a step would test nothing. @param places the known ones: others have a problem already */
function findLagsOfVoters(scenario: Scenario, topology: Topology, places: readonly string[]): readonly ConfigProblem[] {
  const { timeline } = scenario;
  const voters = votersOf(topology);
  const hasFailover = timeline.flatMap(faultKindsOf).includes("failover");
  const isOnlyVoters = (name: string): boolean =>
    places.includes(name) &&
    (!hasFailover || VOTER_ROLES.includes(name)) &&
    possibleDatacentersAt(name, topology, voters).every((id) => voters.includes(id));
  return timeline.flatMap((step, i): readonly ConfigProblem[] => {
    const { names, path } =
      step.kind === "random"
        ? { names: step.kinds.includes("lag") ? (step.targets?.lag ?? ["random"]) : [], path: ["random", "kinds"] }
        : { names: step.fault.kind === "lag" ? [step.fault.target] : [], path: ["fault", "target"] };
    const message = `cannot add lag to ${names.join(", ")}: in topology ${topology.name} that can only be a voter of the primary region, which applies every write at once; name a replica region, or use \`adversary\`, which makes reads stale in any region`;
    return names.length > 0 && names.every(isOnlyVoters)
      ? [{ path: ["timeline", i, ...path], at: "value", message }]
      : [];
  });
}

function problemsOf(
  all: readonly Named[],
  { kind, known, topology }: { readonly kind: string; readonly known: readonly string[]; readonly topology: Topology },
): readonly ConfigProblem[] {
  return all
    .filter(({ name }) => !known.includes(name))
    .map(({ name, path }) => {
      const hint = kind === "region" ? clientRegionHint(topology, name) : placeSuggestion(name, known);
      return {
        path,
        at: "value",
        message: `topology ${topology.name} has no ${kind} ${JSON.stringify(name)}; ${hint}`,
      };
    });
}

function clientRegionsIn({ workloads, probes, expectations }: Scenario): readonly Named[] {
  return [
    ...workloads.flatMap((workload, i) =>
      under(["workloads", workload.writtenIndex ?? i], regionsOfWorkload(workload)),
    ),
    ...named(probes.timeToVisible?.writerRegion, "probes", "timeToVisible", "writerRegion"),
    ...named(probes.availability?.clientRegion, "probes", "availability", "clientRegion"),
    ...expectations.flatMap((expectation, i) => under(["expectations", i], regionsOfExpectation(expectation))),
  ];
}

function serverRegionsIn({ timeline, expectations }: Scenario): readonly Named[] {
  return [
    ...timeline.flatMap((step, i) => under(["timeline", i], regionsOfStep(step))),
    ...expectations.flatMap((it, i) =>
      "region" in it && isOfReplicas(it) ? named(it.region, "expectations", i, "region") : [],
    ),
  ];
}

function isOfReplicas(expectation: Expectation): boolean {
  return metricOf(expectation).measuredBy === ("of" in expectation ? "replicas" : "faults");
}

function linkEndsIn({ expectations }: Scenario): readonly Named[] {
  return expectations.flatMap((expectation, i) =>
    "from" in expectation
      ? under(["expectations", i], [...named(expectation.from, "from"), ...named(expectation.to, "to")])
      : [],
  );
}

function randomTargetsIn({ timeline }: Scenario): readonly Named[] {
  return timeline.flatMap((step, i) =>
    Object.values((step.kind === "random" && step.targets) || {})
      .flat()
      .flatMap((name) => named(name, "timeline", i, "random", "targets")),
  );
}

function faultPlacesIn({ timeline }: Scenario, placesOf: (fault: PlannedFault) => readonly Named[]): readonly Named[] {
  return timeline.flatMap((step, i) =>
    step.kind === "random" ? [] : under(["timeline", i, "fault"], placesOf(step.fault)),
  );
}

/** The regions that its clients start in or move to. */
export function regionsOfWorkload(workload: Workload): readonly Named[] {
  const others = WORKLOAD_KINDS[workload.kind].otherRegions?.(workload) ?? [];
  return [
    ...named(workload.clientRegion, "clientRegion"),
    ...others.flatMap(({ region, path }) => named(region, ...path)),
  ];
}

function regionsOfExpectation(expectation: Expectation): readonly Named[] {
  const other = "timesRttTo" in expectation ? named(expectation.timesRttTo, "timesRttTo") : [];
  return "region" in expectation && !isOfReplicas(expectation)
    ? [...named(expectation.region, "region"), ...other]
    : other;
}

function regionsOfStep(step: TimelineStep): readonly Named[] {
  const awaited = step.kind === "conditional" && "region" in step.when ? named(step.when.region, "when", "region") : [];
  const next = step.kind !== "random" && step.fault.kind === "failover" ? named(step.fault.to, "fault", "to") : [];
  return [...awaited, ...next];
}

/** The places whose links it affects: any place has links. */
function endsOf(fault: PlannedFault): readonly Named[] {
  return [
    ...("a" in fault ? [...named(fault.a, "a"), ...named(fault.b, "b")] : []),
    ...(fault.kind === "heal" ? named(fault.target, "target") : []),
  ];
}

/** The places whose processes it affects. */
function targetsOf(fault: PlannedFault): readonly Named[] {
  if (fault.kind === "transfer-leadership") {
    return named(fault.to, "to");
  }
  return "target" in fault && fault.kind !== "heal" ? named(fault.target, "target") : [];
}

function under(path: Path, all: readonly Named[]): readonly Named[] {
  return all.map((one) => ({ ...one, path: [...path, ...one.path] }));
}

function named(name: string | undefined, ...path: Path): readonly Named[] {
  return name === undefined ? [] : [{ name, path }];
}
