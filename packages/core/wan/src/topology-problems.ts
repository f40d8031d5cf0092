// Semantic checks of a well-formed topology file: duplicate or unknown names, and links without settings.
import { nearestName, VOTERS_MAX } from "@kvorum/base";
import type { ConfigPath, ConfigProblem } from "./config-problem.ts";
import { createLatencyMatrix } from "./latency-matrix.ts";
import { DATACENTERS_MAX } from "./limits.ts";
import { linksOf } from "./link-effect.ts";
import { CLOUD_REGIONS } from "./region-places.ts";
import { pairKey } from "./region-rtt.ts";
import { findIsolatedAdvice } from "./suggest-place.ts";
import { clientRegionsOf, datacentersOf, type Topology } from "./topology.ts";
import type { TopologyFile } from "./topology-schema.ts";

/** A name and its location in the file. */
interface NameUse {
  readonly name: string;
  readonly path: ConfigPath;
}

/** Problems that can be detected from the file alone. */
export function findFileProblems(file: TopologyFile): readonly ConfigProblem[] {
  const names = namesGiven(file);
  return [...findRepeatedNames(names), ...findWrongPrimary(file), ...findWrongLinks(file, new Set(names.map(nameOf)))];
}

/** Problems of a topology with consistent names: too many datacenters, or places with no known round-trip time. */
export function findTopologyProblems(topology: Topology): readonly ConfigProblem[] {
  const count = datacentersOf(topology).length;
  const tooMany =
    count > DATACENTERS_MAX ? [problem(["regions"], `at most ${DATACENTERS_MAX} datacenters, found ${count}`)] : [];
  const primary = topology.regions.findIndex(({ region }) => region === topology.primaryRegion);
  const tooManyVoters = findVotersProblem(topology, topology.primaryRegion);
  return tooMany.length > 0
    ? tooMany
    : [
        ...(tooManyVoters === null ? [] : [problem(["regions", primary, "datacenters"], tooManyVoters)]),
        ...findMissingRoundTrips(topology),
      ];
}

/** Why the region cannot be the primary; null if it can. */
export function findVotersProblem({ regions }: Topology, name: string): string | null {
  const count = regions.find(({ region }) => region === name)?.datacenters.length ?? 0;
  return count > VOTERS_MAX
    ? `every datacenter of a primary region votes, and there are at most ${VOTERS_MAX} voters; ${name} has ${count} datacenters`
    : null;
}

function nameOf({ name }: NameUse): string {
  return name;
}

function problem(path: ConfigPath, message: string): ConfigProblem {
  return { path, at: "value", message };
}

function namesGiven(file: TopologyFile): readonly NameUse[] {
  return [
    ...file.regions.map(({ region }, i) => ({ name: region, path: ["regions", i, "region"] })),
    ...file.regions.flatMap(({ datacenters }, i) =>
      datacenters.map((name, j) => ({ name, path: ["regions", i, "datacenters", j] })),
    ),
    ...(file.clientRegions ?? []).map((name, i) => ({ name, path: ["clientRegions", i] })),
  ];
}

/** Names must be unique, since commands and reports identify regions and datacenters by name alone. */
function findRepeatedNames(names: readonly NameUse[]): readonly ConfigProblem[] {
  const seen = new Set<string>();
  return names.flatMap(({ name, path }) => {
    const isRepeated = seen.has(name);
    seen.add(name);
    return isRepeated ? [problem(path, `the name ${name} is taken; regions and datacenters share one namespace`)] : [];
  });
}

function findWrongPrimary({ primaryRegion, regions }: TopologyFile): readonly ConfigProblem[] {
  const names = regions.map(({ region }) => region);
  return names.includes(primaryRegion)
    ? []
    : [
        problem(
          ["primaryRegion"],
          `${primaryRegion} has no datacenters; regions with datacenters: ${names.join(", ")}`,
        ),
      ];
}

function findWrongLinks({ links, regions }: TopologyFile, names: ReadonlySet<string>): readonly ConfigProblem[] {
  const regionNames = new Set(regions.map(({ region }) => region));
  const pairs = new Set<string>();
  return links.flatMap(({ a, b, ...settings }, i) => {
    const pair = pairKey(a, b);
    const isRepeated = pairs.has(pair);
    pairs.add(pair);
    return [
      ...[["a", a] as const, ["b", b] as const]
        .filter(([, name]) => !names.has(name))
        .map(([end, name]) => problem(["links", i, end], `${name} is not a region or datacenter of this topology`)),
      ...(a === b && !regionNames.has(a)
        ? [problem(["links", i, "b"], `a link needs two ends, found ${a} twice`)]
        : []),
      ...(isRepeated ? [problem(["links", i], `the link between ${a} and ${b} is given twice`)] : []),
      ...(Object.keys(settings).length === 0 ? [problem(["links", i], "a link sets at least one property")] : []),
    ];
  });
}

/** One problem per pair of regions, reported at the one that appears later in the file. */
function findMissingRoundTrips(topology: Topology): readonly ConfigProblem[] {
  const matrix = createLatencyMatrix(topology);
  const missing = linksOf(topology).filter(({ from, to }) => matrix.findRttMs(from, to) === undefined);
  const regions: readonly string[] = clientRegionsOf(topology);
  const indexOf = (place: string): number => {
    const placed = topology.regions.findIndex(({ datacenters }) => datacenters.some((id) => id === place));
    return placed === -1 ? regions.indexOf(place) : placed;
  };
  const pairs = new Map(
    missing.map(({ from, to }) => {
      const ends = [indexOf(from), indexOf(to)] as const;
      const pair = { earlier: Math.min(...ends), later: Math.max(...ends) };
      return [`${pair.earlier} ${pair.later}`, pair];
    }),
  );
  return [...pairs.values()].map(({ earlier, later }) => {
    const path: ConfigPath =
      later < topology.regions.length
        ? ["regions", later, "region"]
        : ["clientRegions", later - topology.regions.length];
    const ends = [regions[earlier] ?? "", regions[later] ?? ""];
    const [isolated] = ends.flatMap((name) => findIsolatedAdvice(name) ?? []);
    const advice = isolated === undefined ? `: give it under links${suggestCloudRegion(ends)}` : `; ${isolated}`;
    const message = `no rttMs between ${ends.join(" and ")} is known${advice}`;
    return problem(path, message);
  });
}

function suggestCloudRegion(names: readonly string[]): string {
  const [meant] = names.flatMap((name) =>
    CLOUD_REGIONS.includes(name) ? [] : (nearestName(name, CLOUD_REGIONS) ?? []),
  );
  return meant === undefined ? "" : `, or did you mean ${meant}?`;
}
