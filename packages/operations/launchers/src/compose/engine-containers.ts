// Lists the engine's containers. A datacenter is recognized by the variables that every release of `kvorum compose` has set on it,
// since engines and implementations of Compose differ in names and in the commands that they list.
import { z } from "zod";
import { RESERVED_NAMES } from "./compose-file.ts";
import { askProgram } from "./docker.ts";

export interface PublishedPort {
  readonly host: string;
  readonly published: number;
  readonly target: number;
}

export interface Container {
  readonly name: string;
  /** Empty, like the next three, unless Compose created it. */
  readonly project: string;
  /** Also empty for a container of `docker compose run`. */
  readonly service: string;
  readonly directory: string;
  readonly files: readonly string[];
  /** As the engine names it: running, paused, exited and so on. */
  readonly state: string;
  /** Null unless it runs with a health check. */
  readonly health: string | null;
  readonly isDatacenter: boolean;
  /** A datacenter, or another service of a printed file. */
  readonly isKvorum: boolean;
  /** False for an image of 0.10.0 or earlier, whose `compose up` recorded no owner. */
  readonly expectsOwner: boolean;
  /** Only kvorum's variables. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** None while it is stopped. */
  readonly ports: readonly PublishedPort[];
  /** The ports that it takes when it starts. */
  readonly configuredPorts: readonly PublishedPort[];
  /** The named volumes that it mounts. */
  readonly volumes: readonly string[];
  readonly networks: readonly string[];
}

/** Only a container that Compose created has it. One of `docker run` inherits the project and the service from an image that Compose built. */
export const DIRECTORY_LABEL = "com.docker.compose.project.working_dir";
/** Set by the Dockerfile. */
const EXPECTS_OWNER_LABEL = "kvorum.expects-owner";
const PUBLISHED_PORT = /([^\s,]*):(\d+)->(\d+)\/tcp/g;

const bindingsSchema = z.array(z.object({ HostIp: z.string().optional(), HostPort: z.string().optional() })).nullable();
const inspectedSchema = z.object({
  Id: z.string(),
  Name: z.string().default(""),
  State: z.object({ Status: z.string(), Health: z.object({ Status: z.string() }).nullish() }).nullish(),
  Config: z
    .object({ Labels: z.record(z.string(), z.string()).nullish(), Env: z.array(z.string()).nullish() })
    .nullish(),
  HostConfig: z.object({ PortBindings: z.record(z.string(), bindingsSchema).nullish() }).nullish(),
  Mounts: z.array(z.object({ Name: z.string().optional() })).nullish(),
  NetworkSettings: z.object({ Networks: z.record(z.string(), z.unknown()).nullish() }).nullish(),
});

/** Running or not, the newest first; none if no engine answers. */
export function listContainers(startDirectory: string, timeoutMs?: number): readonly Container[] {
  const ask = (...args: readonly string[]) => askProgram(["docker", ...args], startDirectory, timeoutMs);
  const listed = ask("ps", "--all", "--no-trunc", "--format", "{{.ID}}\t{{.Ports}}");
  const lines = listed.ok ? listed.output.split("\n").filter((line) => line.includes("\t")) : [];
  const ports = new Map(lines.map((line) => line.split("\t")).map(([id = "", text = ""]) => [id, text]));
  // If a container was removed meanwhile, the command fails and prints the others.
  const inspected = ports.size === 0 ? "" : ask("inspect", "--type", "container", ...ports.keys()).output;
  return z
    .array(inspectedSchema)
    .parse(JSON.parse(inspected.trim() || "[]"))
    .map((it) => containerOf(it, ports.get(it.Id) ?? ""));
}

/** The address at which this machine reaches a port that is published on `hostIp`. */
export function hostOf(hostIp: string | undefined): string {
  return hostIp !== undefined && /^[1-9][\d.]+$/.test(hostIp) ? hostIp : "127.0.0.1";
}

/** @param text as `docker ps` prints ports */
export function publishedPortsIn(text: string): readonly PublishedPort[] {
  return [...text.matchAll(PUBLISHED_PORT)].map(([, hostIp, published, target]) => ({
    host: hostOf(hostIp),
    published: Number(published),
    target: Number(target),
  }));
}

function containerOf(inspected: z.infer<typeof inspectedSchema>, ports: string): Container {
  const { Name, State, Config, HostConfig, Mounts, NetworkSettings } = inspected;
  const labels = Config?.Labels?.[DIRECTORY_LABEL] === undefined ? {} : Config.Labels;
  const label = (name: string): string => labels[`com.docker.compose.${name}`] ?? "";
  const variables = (Config?.Env ?? []).filter((it) => it.startsWith("KVORUM_"));
  const environment: Container["environment"] = Object.fromEntries(variables.map((it) => it.split(/=(.*)/s)));
  const service = label("oneoff") === "True" ? "" : label("service");
  const isDatacenter = environment.KVORUM_CLUSTER === "compose" && environment.KVORUM_DATACENTER === service;
  const isOtherService =
    environment.KVORUM_CLUSTER === "single"
      ? label("service") === "single"
      : environment.KVORUM_COMPOSE_TOPOLOGY !== undefined && RESERVED_NAMES.includes(label("service"));
  return {
    name: Name.replace(/^\//, ""),
    project: label("project"),
    service,
    directory: label("project.working_dir"),
    files: label("project.config_files").split(","),
    state: State?.Status ?? "unknown",
    health: (State?.Status === "running" && State.Health?.Status) || null,
    isDatacenter,
    isKvorum: isDatacenter || isOtherService,
    expectsOwner: labels[EXPECTS_OWNER_LABEL] !== undefined,
    environment,
    ports: publishedPortsIn(ports),
    configuredPorts: Object.entries(HostConfig?.PortBindings ?? {}).flatMap(([target, bindings]) =>
      (bindings ?? []).map(({ HostIp, HostPort }) => ({
        host: hostOf(HostIp),
        published: Number(HostPort),
        target: Number.parseInt(target, 10),
      })),
    ),
    volumes: (Mounts ?? []).flatMap(({ Name }) => Name ?? []),
    networks: Object.keys(NetworkSettings?.Networks ?? {}),
  };
}
