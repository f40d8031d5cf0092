// The addresses of a project's datacenters, verified against the engine. Commands reach nodes by their ports, and containers by their
// project. Both must be those of this directory, or a command would change the cluster of another checkout.
import { existsSync } from "node:fs";
import { KvorumError } from "@kvorum/base";
import { datacentersOf } from "@kvorum/wan";
import type { DatacenterRecord } from "../live/cluster-record.ts";
import type { ComposeDirectory } from "./compose-directory.ts";
import { COMPOSE_UP, CONTAINER_PORTS } from "./compose-file.ts";
import { type ComposeModel, topologyOf } from "./compose-model.ts";
import { releaseAdvice } from "./data-owner.ts";
import type { Container, PublishedPort } from "./engine-containers.ts";

export type Address = Pick<DatacenterRecord, "host" | "grpcPort" | "httpPort">;

/** A project's gRPC and HTTP ports are 1,000 apart, so offsets that differ by this much never collide. */
const PORT_OFFSET_STEP = 2_000;
/** The offsets that are advised when the usual ports are in use. With larger ones, outgoing connections could take the ports. */
export const PORT_OFFSETS: readonly number[] = Array.from({ length: 8 }, (_, i) => 10_000 + i * PORT_OFFSET_STEP);

/**
 * A running container's own ports take precedence over the file, which may have changed since. Without an engine, nothing is verified.
 * @throws KvorumError cluster_not_found — the project's containers or ports belong to another directory, project or service
 * @throws KvorumError invalid_config — a datacenter's port is not published
 */
export function findAddresses(
  model: ComposeModel,
  directory: Pick<ComposeDirectory, "path" | "containers" | "foreign">,
): ReadonlyMap<string, Address> {
  const datacenters: readonly string[] = datacentersOf(topologyOf(model.environment.KVORUM_TOPOLOGY));
  const containers = [...directory.containers, ...directory.foreign];
  const own = containers.filter(({ project, service }) => project === model.project && datacenters.includes(service));
  for (const container of own) {
    requireOwnContainer(container, directory);
  }
  const others = containers.filter((container) => !own.includes(container));
  return new Map(
    datacenters.map((datacenter) => {
      const actual = own.filter(({ service }) => service === datacenter).flatMap(({ ports }) => ports);
      const ports = [...actual, ...(model.ports.get(datacenter) ?? [])];
      const find = (target: number): PublishedPort => mustFindPort(ports, { datacenter, target, model, others });
      const { host, published } = find(CONTAINER_PORTS.grpcPort);
      return [datacenter, { host, grpcPort: published, httpPort: find(CONTAINER_PORTS.httpPort).published }];
    }),
  );
}

/** Compose gives two directories of the same name the same project, and a service of the application may have a datacenter's name. */
function requireOwnContainer(
  container: Container,
  { path, foreign }: Pick<ComposeDirectory, "path" | "foreign">,
): void {
  const { name, project, directory, isDatacenter } = container;
  if (!isDatacenter) {
    throw new KvorumError(
      "cluster_not_found",
      `container ${name} has the name of a datacenter, but does not run kvorum`,
      {
        remedy: `rename the service ${container.service}, or the datacenter`,
      },
    );
  }
  if (foreign.includes(container)) {
    throw new KvorumError(
      "cluster_not_found",
      `the Compose project ${project} was started in another directory, ${directory}`,
      {
        remedy: [
          "to use that cluster, run the command there",
          `to start another one here, set COMPOSE_PROJECT_NAME in .env, and ${movePortsAdvice(foreign)}`,
          ...releaseAdvice({ project, path }),
        ].join("\n"),
      },
    );
  }
}

interface PortQuery {
  readonly datacenter: string;
  readonly target: number;
  readonly model: ComposeModel;
  /** The containers that are not this cluster's. */
  readonly others: readonly Container[];
}

function mustFindPort(
  ports: readonly PublishedPort[],
  { datacenter, target, model, others }: PortQuery,
): PublishedPort {
  const port = ports.find((it) => it.target === target && it.published > 0);
  if (port === undefined) {
    throw new KvorumError(
      "invalid_config",
      `the Compose file in ${model.directory} does not publish port ${target} of ${datacenter}`,
      {
        remedy: `write it as "127.0.0.1:PORT:${target}", or print the file again with kvorum compose`,
      },
    );
  }
  const holder = others.find((it) =>
    it.ports.some(({ host, published }) => host === port.host && published === port.published),
  );
  if (holder !== undefined) {
    const origin = holder.directory === "" ? "" : `, which was started in ${holder.directory}`;
    throw new KvorumError(
      "cluster_not_found",
      `${datacenter} of the Compose project ${model.project} is not running, and its port ${port.published} belongs to container ${holder.name}${origin}`,
      { remedy: takenPortAdvice(holder, others) },
    );
  }
  return port;
}

function takenPortAdvice(holder: Container, others: readonly Container[]): string {
  const { project, directory, isDatacenter } = holder;
  const startNew = `${stopCommandOf(holder, others)}, or ${movePortsAdvice(others)}\nthen: ${COMPOSE_UP}`;
  return isDatacenter && project !== "" && !existsSync(directory)
    ? `${renamedAdvice(project)}\nelse: ${startNew}`
    : startNew;
}

/** Frees the holder's ports, and those of the rest of its cluster, which would conflict next. */
export function stopCommandOf(holder: Container, others: readonly Container[]): string {
  const { project, isKvorum } = holder;
  const cluster = others.filter((it) => it.project === project && it.isKvorum && it.ports.length > 0);
  const names = (isKvorum && project !== "" ? cluster : [holder]).map(({ name }) => name);
  return `docker stop ${names.toSorted().join(" ")}`;
}

/** For a cluster whose directory is gone. */
export function renamedAdvice(project: string): string {
  return `if that is this directory's former name, keep the cluster and its data: set COMPOSE_PROJECT_NAME=${project} in .env`;
}

function movePortsAdvice(containers: readonly Container[]): string {
  const ports = containers.flatMap((it) => it.ports.map(({ published }) => published - CONTAINER_PORTS.grpcPort));
  const free = PORT_OFFSETS.find((offset) => ports.every((port) => port < offset || port >= offset + PORT_OFFSET_STEP));
  return `print this directory's file again, with the same --topology and ${free === undefined ? "another --port-offset" : `--port-offset ${free}`}`;
}
