// The clusters whose data a directory has: those with containers, and those of which only volumes are left.
import { join } from "node:path";
import { TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { datacentersOf, findNamedTopology, PRESET_NAMES, type Topology } from "@kvorum/wan";
import { ENGINE_LOOKUP_TIMEOUT_MS, ORDERED_REGIONS_MAX } from "../limits.ts";
import { isSamePath } from "./canonical-path.ts";
import type { ComposeDirectory } from "./compose-directory.ts";
import { CONSOLE_SERVICE, digestOf, findMembers, MEMBERS_LABEL, type Members } from "./compose-file.ts";
import { parsePrintedFile, resultOrRefusal, topologyOf, unlessRefused } from "./compose-model.ts";
import { askProgram } from "./docker.ts";
import type { Container } from "./engine-containers.ts";
import { listPrintedFiles } from "./printed-file.ts";

export interface DirectoryClusters extends ComposeDirectory {
  readonly clusters: readonly DirectoryCluster[];
  /** Named like the volumes of a cluster, but no known topology confirms it. They may be the user's own. */
  readonly uncertainVolumes: readonly string[];
}

/** One set of datacenters, with its own data. */
export interface DirectoryCluster {
  readonly project: string;
  readonly topology: Members;
  /** None after `down`. */
  readonly containers: readonly Container[];
  readonly volumes: readonly string[];
}

/** The volumes of one project whose names end with the same digest. */
interface VolumeGroup {
  readonly project: string;
  /** Empty for the repository's own file. */
  readonly digest: string;
  readonly datacenters: readonly string[];
  /** Undefined for the volumes of 0.9.0 and earlier. */
  readonly recorded: Members | undefined;
  readonly volumes: readonly string[];
}

/** Asks the engine for its volumes, which a command that only connects does not need. */
export function readDirectoryClusters(directory: ComposeDirectory): DirectoryClusters {
  const { path, projects, containers, foreign, declared } = directory;
  // Two directories of the same name share a project, and its volumes belong to the one that uses them.
  const unshared = projects.filter((project) => !foreign.some((it) => it.isKvorum && it.project === project));
  const started = clustersOf(containers);
  const groups = unshared.flatMap((project) => listVolumeGroups(project, path));
  const printed = printedTopologiesIn(unlessRefused(declared)?.directory ?? path);
  return { ...directory, ...withVolumes(started, groups, printed) };
}

/** The value of --topology that gives these members; undefined if they come from a file. */
export function topologyOptionOf(topology: Members): string | undefined {
  const list = topology.regions.map(({ region }) => region).join();
  return [...PRESET_NAMES.filter((name) => name === topology.name), list, ...PRESET_NAMES].find((text) => {
    const named = findKnownTopology(text);
    return named !== undefined && digestOf(named) === digestOf(topology);
  });
}

function clustersOf(containers: readonly Container[]): readonly DirectoryCluster[] {
  const datacenters = containers.filter(({ isDatacenter }) => isDatacenter);
  const topologyIn = ({ environment }: Container): Topology => topologyOf(environment.KVORUM_TOPOLOGY);
  const groups = Map.groupBy(datacenters, (it) => `${it.project} ${digestOf(topologyIn(it))}`);
  return [...groups.values()].flatMap((own) =>
    own.slice(0, 1).map((first) => ({
      project: first.project,
      topology: topologyIn(first),
      containers: own,
      // A datacenter mounts nothing else, unless the user has added it.
      volumes: own.flatMap(({ service, volumes }) =>
        volumes.filter((it) => it.startsWith(`${first.project}_${service}`)),
      ),
    })),
  );
}

function withVolumes(
  started: readonly DirectoryCluster[],
  groups: readonly VolumeGroup[],
  printed: readonly Topology[],
): Pick<DirectoryClusters, "clusters" | "uncertainVolumes"> {
  const clusters = [...started];
  const uncertainVolumes: string[] = [];
  for (const group of groups) {
    const topology = findTopologyOf(group, [...started.map((it) => it.topology), ...printed]);
    if (topology === undefined) {
      // Eight decimal digits are more likely a date.
      uncertainVolumes.push(...(/[a-f]/.test(group.digest) ? group.volumes : []));
      continue;
    }
    const { project } = group;
    const at = clusters.findIndex((it) => it.project === project && digestOf(it.topology) === digestOf(topology));
    const cluster = clusters[at] ?? { project, topology, containers: [], volumes: [] };
    clusters[at === -1 ? clusters.length : at] = {
      ...cluster,
      volumes: [...new Set([...cluster.volumes, ...group.volumes])],
    };
  }
  return { clusters, uncertainVolumes };
}

function listVolumeGroups(project: string, directory: string): readonly VolumeGroup[] {
  const ask = (...args: readonly string[]): string =>
    askProgram(["docker", "volume", ...args], directory, ENGINE_LOOKUP_TIMEOUT_MS).output.trim();
  const output = ask("ls", "-q", "--filter", `label=com.docker.compose.project=${project}`);
  const ownFile: readonly string[] = isSamePath(directory, KVORUM_DIRECTORY) ? datacentersOf(topologyOf()) : [];
  const volumes = output.split("\n").flatMap((name) => {
    const [, datacenter = "", digest = ""] = /^(.+?)(?:-([0-9a-f]{8}))?$/.exec(name.slice(project.length + 1)) ?? [];
    // The archive is a backup, which outlasts its cluster.
    const mayBeData = digest === "" ? ownFile.includes(datacenter) : datacenter !== "archive";
    return name.startsWith(`${project}_`) && mayBeData ? [{ name, datacenter, digest }] : [];
  });
  return [...Map.groupBy(volumes, ({ digest }) => digest)].flatMap(([digest, own]) => {
    const labelled = own.find(({ datacenter }) => datacenter === CONSOLE_SERVICE);
    const datacenters = own
      .filter((it) => it !== labelled)
      .map(({ datacenter }) => datacenter)
      .sort();
    const label = labelled && ask("inspect", "--format", `{{index .Labels "${MEMBERS_LABEL}"}}`, labelled.name);
    const recorded = findMembers({ label: label ?? "", digest });
    return datacenters.length === 0
      ? []
      : [{ project, digest, datacenters, recorded, volumes: own.map(({ name }) => name) }];
  });
}

function printedTopologiesIn(directory: string): readonly Topology[] {
  return listPrintedFiles(directory).flatMap((name) => {
    const read = (): Topology => topologyOf(parsePrintedFile(join(directory, name)).environment.KVORUM_TOPOLOGY);
    return unlessRefused(resultOrRefusal(read)) ?? [];
  });
}

/** The digest confirms a topology, so a match is never a guess. */
function findTopologyOf(
  { digest, datacenters, recorded }: VolumeGroup,
  known: readonly Members[],
): Members | undefined {
  if (digest === "") {
    return topologyOf(TOPOLOGY_DEFAULT);
  }
  const matches = (members: Members): boolean => digestOf(members) === digest;
  return known.find(matches) ?? recorded ?? recoverTopology(datacenters, matches);
}

/** For volumes without a record: a list of regions follows from the names of its datacenters, except for its order. */
function recoverTopology(datacenters: readonly string[], matches: (members: Members) => boolean): Topology | undefined {
  const regions = [...Map.groupBy(datacenters, (name) => name.replace(/-[a-z]$/, ""))].map(([region, own]) => ({
    region,
    datacenters: own,
  }));
  const order = (regions.length > ORDERED_REGIONS_MAX ? [] : ordersOf(regions)).find((it) =>
    matches({ primaryRegion: it[0]?.region ?? "", regions: it }),
  );
  const names = [...(order === undefined ? [] : [order.map(({ region }) => region).join()]), ...PRESET_NAMES];
  return names.flatMap((name) => findKnownTopology(name) ?? []).find(matches);
}

function ordersOf<T>(items: readonly T[]): readonly (readonly T[])[] {
  return items.length === 0
    ? [[]]
    : items.flatMap((first, i) => ordersOf(items.toSpliced(i, 1)).map((rest) => [first, ...rest]));
}

/** Undefined also for a list with a custom region. */
function findKnownTopology(text: string): Topology | undefined {
  return unlessRefused(resultOrRefusal(() => findNamedTopology(text)));
}
