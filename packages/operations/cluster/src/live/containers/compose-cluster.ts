// The cluster of a Compose file that `kvorum compose` printed. Its start writes no record, so the file says where the datacenters are.
import { existsSync, readdirSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { KVORUM_DIRECTORY, readTextFile } from "@kvorum/runtime/files";
import { parseTopology, parseYamlFile, schemaProblems, type Topology, topologyFrom } from "@kvorum/wan";
import { z } from "zod";
import { TOPOLOGY_DEFAULT } from "../../topology/load-topology.ts";
import type { ClusterRecord, DatacenterRecord } from "../cluster-record.ts";
import { directoriesUpwards } from "../processes/started-clusters.ts";
import { canReachEngine, hasContainers } from "./compose-containers.ts";
import { CONTAINER_PORTS, wanNetworkOf } from "./compose-file.ts";
import { ComposeSite } from "./compose-site.ts";

/** Its name for `--cluster`. */
export const COMPOSE_CLUSTER = "compose";
/** The default token of docker-compose.yml. */
const ACCESS_TOKEN_DEFAULT = "development-only";

/** In the order in which Compose looks for them. */
const DEFAULT_FILES: readonly string[] = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
/** Tells kvorum's Compose file from the application's own. */
const OWN_FILE = /^x-environment: &environment\s+KVORUM_CLUSTER: compose\s/m;

const fileSchema = z.object({
  name: z.string(),
  "x-environment": z.object({ KVORUM_TOPOLOGY: z.string() }),
  services: z.record(z.string(), z.object({ ports: z.array(z.unknown()).default([]) })),
});

interface ComposeLayout {
  readonly project: string;
  readonly topology: Topology;
  readonly addressOf: (datacenter: string) => Pick<DatacenterRecord, "host" | "grpcPort" | "httpPort">;
}

/**
 * With the addresses for this side: the service `scenario` sets KVORUM_CLUSTER_SIDE to `inside`.
 * @throws KvorumError invalid_argument, invalid_config — there are several such files, or the file lacks a datacenter's ports
 */
export function readComposeCluster(startDirectory: string): ClusterRecord & { readonly site: ComposeSite } {
  const side = process.env.KVORUM_CLUSTER_SIDE === "inside" ? "inside" : "outside";
  const { project, topology, addressOf } =
    side === "inside" ? layoutInside() : readLayout(findComposeFile(startDirectory));
  return {
    id: COMPOSE_CLUSTER,
    // Holds only the active faults; the data is in the containers.
    directory: join(tmpdir(), `kvorum-compose-${project}`),
    keepsData: true,
    startedAtMs: 0,
    launcherPid: null,
    configuration: null,
    settings: {},
    regionPorts: {},
    accessToken: process.env.KVORUM_ACCESS_TOKEN ?? ACCESS_TOKEN_DEFAULT,
    seed: 1,
    topology,
    datacenters: topology.regions.flatMap(({ region, datacenters }) =>
      datacenters.map((datacenter) => ({ datacenter, region, ...addressOf(datacenter) })),
    ),
    site: new ComposeSite({ project, wanNetwork: `${project}_${wanNetworkOf(topology)}`, side }),
  };
}

/**
 * `docker compose down` does not remove the saved faults.
 * @returns their directory, if the project has no containers, not even stopped ones; null also if the engine is unreachable.
 */
export async function findComposeLeftover(startDirectory: string): Promise<string | null> {
  const { directory, site } = readComposeCluster(startDirectory);
  if (!existsSync(directory) || !(await canReachEngine(site.project))) {
    return null;
  }
  return (await hasContainers(site.project)) ? null : directory;
}

/** The file of COMPOSE_FILE, else the nearest one in this directory or a parent, else kvorum's own. */
function findComposeFile(startDirectory: string): string {
  const named = process.env.COMPOSE_FILE?.split(delimiter)
    .map((path) => resolve(startDirectory, path))
    .find(isOwnFile);
  if (named !== undefined) {
    return named;
  }
  for (const directory of directoriesUpwards(startDirectory)) {
    const names = listYamlFiles(directory).filter((name) => isOwnFile(join(directory, name)));
    const usual = DEFAULT_FILES.find((name) => names.includes(name));
    if (usual === undefined && names.length > 1) {
      throw new KvorumError(
        "invalid_argument",
        `${directory} has several Compose files of kvorum: ${names.join(", ")}`,
        {
          remedy: "set COMPOSE_FILE to the one that runs",
        },
      );
    }
    const name = usual ?? names[0];
    if (name !== undefined) {
      return join(directory, name);
    }
  }
  return join(KVORUM_DIRECTORY, "docker-compose.yml");
}

function listYamlFiles(directory: string): readonly string[] {
  try {
    return readdirSync(directory).filter((name) => /\.ya?ml$/.test(name));
  } catch {
    return []; // a parent directory need not be readable
  }
}

function isOwnFile(path: string): boolean {
  try {
    return statSync(path).isFile() && OWN_FILE.test(readTextFile(path, path));
  } catch {
    return false; // Compose could not have read it either
  }
}

function readLayout(path: string): ComposeLayout {
  const file = parseYamlFile(readTextFile(path, path), path);
  const parsed = fileSchema.safeParse(file.value);
  if (!parsed.success) {
    throw file.errorOf(schemaProblems(parsed.error.issues, file.value));
  }
  const { name, services, "x-environment": environment } = parsed.data;
  const publishedPort = (datacenter: string, port: number): number => {
    const mapping = services[datacenter]?.ports.map(String).find((it) => it.endsWith(`:${port}`));
    const published = Number(mapping?.split(":").at(-2));
    if (!(published > 0)) {
      throw new KvorumError("invalid_config", `${path} does not publish port ${port} of ${datacenter}`, {
        remedy: `write it as "127.0.0.1:PORT:${port}", or print the file again with kvorum compose`,
      });
    }
    return published;
  };
  return {
    project: process.env.COMPOSE_PROJECT_NAME || name,
    topology: topologyOf(environment.KVORUM_TOPOLOGY),
    addressOf: (datacenter) => ({
      host: "127.0.0.1",
      grpcPort: publishedPort(datacenter, CONTAINER_PORTS.grpcPort),
      httpPort: publishedPort(datacenter, CONTAINER_PORTS.httpPort),
    }),
  };
}

/** A container has neither the file nor the engine, so it needs no project name. */
function layoutInside(): ComposeLayout {
  return {
    project: "kvorum",
    topology: topologyOf(process.env.KVORUM_COMPOSE_TOPOLOGY ?? TOPOLOGY_DEFAULT),
    addressOf: (host) => ({ host, ...CONTAINER_PORTS }),
  };
}

function topologyOf(text: string): Topology {
  return text.startsWith("{") ? parseTopology(text, { fileName: "KVORUM_TOPOLOGY" }) : topologyFrom(text);
}
