// The cluster of a Compose file that `kvorum compose` printed. Its start writes no record, so Compose and the engine say where the datacenters are.
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { KvorumError, mustExist, shellWord } from "@kvorum/base";
import type { Topology } from "@kvorum/wan";
import type { ClusterRecord } from "../live/cluster-record.ts";
import { type Address, findAddresses } from "./compose-addresses.ts";
import { hasContainers } from "./compose-containers.ts";
import {
  type ComposeDirectory,
  mustResolve,
  REPOSITORY_FILE,
  readComposeDirectory,
  readReachableDirectory,
} from "./compose-directory.ts";
import { COMPOSE_UP, CONTAINER_PORTS, portOffsetsOf, wanNetworkOf } from "./compose-file.ts";
import { type ComposeModel, readFileModel, topologyOf, unlessRefused } from "./compose-model.ts";
import { ComposeSite } from "./compose-site.ts";
import { hasEngine } from "./docker.ts";
import { type Container, listContainers, type PublishedPort } from "./engine-containers.ts";

/** Its name for `--cluster`. */
export const COMPOSE_CLUSTER = "compose";
/** The default token of docker-compose.yml. */
const ACCESS_TOKEN_DEFAULT = "development-only";

interface ComposeLayout {
  readonly project: string;
  readonly command: string;
  readonly accessToken: string | undefined;
  readonly topology: Topology;
  readonly addressOf: (datacenter: string) => Address;
}

/**
 * With the addresses for this side: the service `scenario` sets KVORUM_CLUSTER_SIDE to `inside`.
 * @throws what findClusterModel and findAddresses throw
 */
export function readComposeCluster(startDirectory: string): ClusterRecord & { readonly site: ComposeSite } {
  const side = readSide();
  const { project, command, accessToken, topology, addressOf } =
    side === "inside" ? layoutInside() : layoutOutside(startDirectory, listContainers(startDirectory));
  return {
    id: COMPOSE_CLUSTER,
    directory: faultsDirectoryOf(project),
    keepsData: true,
    startedAtMs: 0,
    launcherPid: null,
    configuration: null,
    settings: {},
    regionPorts: {},
    accessToken: accessToken ?? ACCESS_TOKEN_DEFAULT,
    seed: 1,
    topology,
    datacenters: topology.regions.flatMap(({ region, datacenters }) =>
      datacenters.map((datacenter) => ({ datacenter, region, ...addressOf(datacenter) })),
    ),
    site: new ComposeSite({ project, wanNetwork: `${project}_${wanNetworkOf(topology)}`, side, command }),
  };
}

/**
 * Only its containers identify a cluster: without them, any other may have the file's ports. Its own services connect by name.
 * @throws KvorumError unreachable — no engine answers, or it has no container of the cluster
 */
export async function requireIdentifiableCluster(startDirectory: string): Promise<void> {
  if (readSide() === "inside") {
    return;
  }
  const attempt = "cannot change the Compose cluster";
  if (!(await hasEngine())) {
    throw new KvorumError(
      "unreachable",
      `${attempt}: no Docker engine is reachable, so another project's cluster may have its ports`,
      { remedy: "start Docker, or get access to it, until docker ps works; commands that only read need no engine" },
    );
  }
  const containers = listContainers(startDirectory);
  const { project } = layoutOutside(startDirectory, containers);
  if (!containers.some((it) => it.isDatacenter && it.project === project)) {
    throw new KvorumError("unreachable", `${attempt}: it is down, and has no containers`, {
      remedy: `to start the cluster: ${COMPOSE_UP}`,
    });
  }
}

/**
 * `docker compose down` does not remove the saved faults.
 * @returns their directory, if the project has no containers, not even stopped ones; null also if the engine is unreachable.
 */
export async function findComposeLeftover(startDirectory: string): Promise<string | null> {
  const found = readComposeDirectory(startDirectory);
  const { project } = findClusterModel(found) ?? readFileModel(found.program, REPOSITORY_FILE);
  const directory = faultsDirectoryOf(project);
  return existsSync(directory) && (await hasEngine()) && !(await hasContainers({ project })) ? directory : null;
}

/**
 * The containers take precedence, since the file and the shell's variables may have changed since their start.
 * @returns undefined if the directory has neither
 * @throws KvorumError cluster_not_found — several projects were started there
 * @throws KvorumError invalid_argument, invalid_config — none was started, and the files cannot be read
 */
export function findClusterModel(directory: ComposeDirectory): ComposeModel | undefined {
  const project = mustResolve(directory.project);
  const started = directory.containers.filter((it) => it.isDatacenter && it.project === project);
  const [newest] = started;
  if (newest === undefined) {
    const declared = mustResolve(directory.declared);
    return declared && { ...declared, project };
  }
  const declared = unlessRefused(directory.declared);
  return declared?.project === project && declared.environment.KVORUM_TOPOLOGY === newest.environment.KVORUM_TOPOLOGY
    ? { ...declared, environment: newest.environment }
    : modelOfContainers(newest, started);
}

function modelOfContainers(newest: Container, all: readonly Container[]): ComposeModel {
  const { project, directory, environment } = newest;
  const offsets = portOffsetsOf(topologyOf(environment.KVORUM_TOPOLOGY), 0);
  // A datacenter without a container gets the ports that the printed file has for it.
  const portsOf = (datacenter: string, offset: number): readonly PublishedPort[] =>
    all.find(({ service }) => service === datacenter)?.configuredPorts ??
    newest.configuredPorts.map((port) => ({
      ...port,
      published: port.published + offset - (offsets.get(newest.service) ?? 0),
    }));
  return {
    project,
    directory,
    environment,
    ports: new Map([...offsets].map(([datacenter, offset]) => [datacenter, portsOf(datacenter, offset)])),
  };
}

function readSide(): "inside" | "outside" {
  return process.env.KVORUM_CLUSTER_SIDE === "inside" ? "inside" : "outside";
}

/** One per user, since a user cannot write to the directory that another has created. */
function faultsDirectoryOf(project: string): string {
  return join(tmpdir(), `kvorum-compose-${project}-${process.getuid?.() ?? 0}`);
}

function layoutOutside(startDirectory: string, containers: readonly Container[]): ComposeLayout {
  const directory = readReachableDirectory(startDirectory, containers);
  const found = findClusterModel(directory);
  const model = found ?? readFileModel(directory.program, REPOSITORY_FILE);
  const { project, environment } = model;
  const topology = topologyOf(environment.KVORUM_TOPOLOGY);
  // The repository's project may have been started in any copy of kvorum.
  const addresses = findAddresses(
    model,
    found === undefined ? { ...directory, containers: directory.foreign, foreign: [] } : directory,
  );
  const file = found === undefined ? REPOSITORY_FILE : unlessRefused(directory.file);
  const fileOption = file === undefined ? "" : ` -f ${shellWord(relative(startDirectory, file))}`;
  return {
    project,
    command: `${directory.program ?? "docker compose"} -p ${project}${fileOption}`,
    accessToken: environment.KVORUM_ACCESS_TOKEN,
    topology,
    addressOf: (datacenter) => mustExist(addresses.get(datacenter), `the address of ${datacenter}`),
  };
}

/** A container has neither the file nor the engine, so it needs no project name. */
function layoutInside(): ComposeLayout {
  return {
    project: "kvorum",
    command: "docker compose",
    accessToken: process.env.KVORUM_ACCESS_TOKEN,
    topology: topologyOf(process.env.KVORUM_COMPOSE_TOPOLOGY),
    addressOf: (host) => ({ host, ...CONTAINER_PORTS }),
  };
}
