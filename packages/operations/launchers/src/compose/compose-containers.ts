// Inspects and controls the containers of a Compose project. They are found by their Compose labels, since names vary
// between versions.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { z } from "zod";
import { type FoundNode, GONE, TAKEN_FOR_RUNNING } from "../live/cluster-record.ts";
import { hasEngine, runDocker } from "./docker.ts";
import { DIRECTORY_LABEL, publishedPortsIn } from "./engine-containers.ts";

/** Identifies a cluster's containers, and whether the command runs inside their network. */
export interface ComposeProject {
  readonly project: string;
  /** The network between regions. */
  readonly wanNetwork: string;
  /** `inside`: the command runs in a container without engine access, and assumes that every datacenter is running. */
  readonly side: "inside" | "outside";
  /** For advice: Compose with the options that select this project. */
  readonly command: string;
}

const SERVICE_LABEL = "com.docker.compose.service";

const inspectedSchema = z.array(z.object({ Id: z.string(), State: z.object({ Status: z.string(), Pid: z.number() }) }));

/**
 * The current containers of these datacenters, in order; `pid` is the host's. Without engine access, every datacenter
 * is assumed to be running.
 */
export async function findContainers(
  compose: ComposeProject,
  datacenters: readonly DatacenterId[],
): Promise<readonly FoundNode[]> {
  const ids = await findContainerIds(compose);
  if (ids === null) {
    return datacenters.map(() => TAKEN_FOR_RUNNING);
  }
  const nodes = await inspect(datacenters.flatMap((datacenter) => ids.get(datacenter) ?? []));
  return datacenters.map((datacenter) => nodes.get(ids.get(datacenter) ?? "") ?? GONE);
}

/** Null without engine access. That is checked only after a failure, since every command delays a fault. */
async function findContainerIds(compose: ComposeProject): Promise<ReadonlyMap<string, string> | null> {
  try {
    return compose.side === "inside" ? null : await containerIds(compose);
  } catch (error) {
    if (await hasEngine()) {
      throw error;
    }
    return null;
  }
}

/** Whether containers can be inspected and controlled from here. */
export async function canReachEngine({ side }: ComposeProject): Promise<boolean> {
  return side === "outside" && (await hasEngine());
}

/** Whether the project has any container, running or not. @throws KvorumError unreachable — no engine answers */
export async function hasContainers(compose: Pick<ComposeProject, "project">): Promise<boolean> {
  return (await containerIds(compose)).size > 0;
}

/** The host ports of the project's healthy containers. @throws KvorumError unreachable — no engine answers */
export async function listHealthyPorts({ project }: ComposeProject): Promise<readonly number[]> {
  const filters = [`label=com.docker.compose.project=${project}`, "status=running", "health=healthy"];
  const printed = await runDocker("ps", ...filters.flatMap((it) => ["--filter", it]), "--format", "{{.Ports}}");
  return publishedPortsIn(printed).map(({ published }) => published);
}

/** By id. */
async function inspect(ids: readonly string[]): Promise<ReadonlyMap<string, FoundNode>> {
  const text = ids.length === 0 ? "[]" : await runDocker("inspect", ...ids);
  return new Map(inspectedSchema.parse(JSON.parse(text)).map(({ Id, State }) => [Id, nodeOf(State)]));
}

function nodeOf({ Status, Pid }: { readonly Status: string; readonly Pid: number }): FoundNode {
  switch (Status) {
    case "running":
    case "paused":
      return { pid: Pid, state: Status };
    default:
      return GONE;
  }
}

/**
 * The id of a datacenter's container, running or not.
 * @throws KvorumError unreachable — there is none: the cluster was not started, or its engine does not answer
 */
export async function mustFindContainerId(compose: ComposeProject, datacenter: DatacenterId): Promise<string> {
  const id = compose.side === "inside" ? undefined : (await containerIds(compose)).get(datacenter);
  if (id === undefined) {
    throw new KvorumError(
      "unreachable",
      `no container of ${datacenter} can be reached from here; kvorum status --cluster compose says how to start it`,
    );
  }
  return id;
}

/** By datacenter, for those that have a container. */
export async function findNetworks(
  compose: ComposeProject,
  datacenters: readonly DatacenterId[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const found = [...(await containerIds(compose))].filter(([service]) => datacenters.some((it) => it === service));
  const networks = found.length === 0 ? [] : await networksOf(found.map(([, id]) => id));
  return new Map(found.map(([service], i) => [service, networks[i] ?? []]));
}

/** Disconnects a container from a network. Idempotent. */
export async function disconnect(compose: ComposeProject, datacenter: DatacenterId, network: string): Promise<void> {
  const id = await mustFindContainerId(compose, datacenter);
  if ((await networksOf([id])).flat().includes(network)) {
    await runDocker("network", "disconnect", network, id);
  }
}

/** Reconnects a container to a network, under the name that its peers use. */
export async function reconnect(compose: ComposeProject, datacenter: DatacenterId, network: string): Promise<void> {
  const id = await mustFindContainerId(compose, datacenter);
  if (!(await networksOf([id])).flat().includes(network)) {
    await runDocker("network", "connect", "--alias", datacenter, network, id);
  }
}

/** By service (the datacenter's name), running or not; the newest if an older one is being removed. */
async function containerIds({ project }: Pick<ComposeProject, "project">): Promise<ReadonlyMap<string, string>> {
  // The containers of `docker compose run` have the label of their service too. podman-compose does not label the others as not one-off.
  const filters = [`com.docker.compose.project=${project}`, DIRECTORY_LABEL].flatMap((it) => [
    "--filter",
    `label=${it}`,
  ]);
  const format = `{{.Label "${SERVICE_LABEL}"}} {{.ID}} {{.Label "com.docker.compose.oneoff"}}`;
  const printed = await runDocker("ps", "--all", "--no-trunc", ...filters, "--format", format);
  return new Map(
    printed
      .split("\n")
      .filter((line) => line !== "" && !line.endsWith(" True"))
      .map((line): [string, string] => {
        const [service = "", id = ""] = line.split(" ");
        return [service, id];
      })
      .toReversed(),
  );
}

/** In the order of the ids. */
async function networksOf(ids: readonly string[]): Promise<readonly (readonly string[])[]> {
  const text = await runDocker("inspect", "--format", "{{json .NetworkSettings.Networks}}", ...ids);
  return text
    .trim()
    .split("\n")
    .map((line) => Object.keys(JSON.parse(line) ?? {}));
}
